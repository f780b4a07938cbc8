/**
 * The node's operating system abstraction layer. All access to devices, sockets and network namespaces goes through it.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.platform;

import org.jspecify.annotations.NullMarked;
