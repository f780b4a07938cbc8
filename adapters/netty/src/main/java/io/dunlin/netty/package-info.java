/**
 * A Netty transport for TCP on the overlay network. Use {@link io.dunlin.netty.OverlayIoHandler} in place of
 * {@code NioIoHandler}, and this package's two channel classes in place of {@code NioSocketChannel} and
 * {@code NioServerSocketChannel}.
 *
 * <p>When the state of a {@link io.dunlin.tcp.TcpConnection} changes, an {@link io.netty.channel.IoEvent} is fired on
 * the channel's event loop, which then inspects the connection. Multiple changes that occur before the event is handled
 * are coalesced into a single event.
 */
@NullMarked
package io.dunlin.netty;

import org.jspecify.annotations.NullMarked;
