/**
 * Standard Java sockets on an overlay network. {@link io.dunlin.tcp.sockets.SocketHost} provides the socket factories.
 */
@NullMarked
package io.dunlin.tcp.sockets;

import org.jspecify.annotations.NullMarked;
