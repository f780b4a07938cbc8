/**
 * DNS for workloads: the server at the gateway address, forwarding to upstream servers, and the resolv.conf files of
 * namespaces.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.names;

import org.jspecify.annotations.NullMarked;
