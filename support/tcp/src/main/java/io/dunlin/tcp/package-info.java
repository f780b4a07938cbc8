/**
 * TCP (RFC 9293) and UDP as pure state machines, which take packets and the time as input and produce packets. Start
 * with {@link io.dunlin.tcp.TcpStack}. The package has no threads, clocks or sockets, and is not thread-safe.
 *
 * <p><b>This package is low-level.</b> It is for programs that drive a TCP stack themselves. Others use the sockets of
 * {@link io.dunlin.tcp.sockets.internal.SocketStack}.
 */
@NullMarked
package io.dunlin.tcp;

import org.jspecify.annotations.NullMarked;
