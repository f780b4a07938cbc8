/**
 * DNS for workloads: the server at the gateway address, forwarding to upstream servers, and the resolv.conf files of
 * namespaces.
 */
@NullMarked
package io.dunlin.node.edge.dns;

import org.jspecify.annotations.NullMarked;
