/**
 * The node's operating system abstraction layer. All access to devices, sockets and network namespaces goes through it.
 */
@NullMarked
package io.dunlin.node.platform;

import org.jspecify.annotations.NullMarked;
