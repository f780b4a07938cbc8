/**
 * A Netty transport for TCP on the overlay. Use {@link io.dunlin.netty.OverlayIoHandler} in place of
 * {@code NioIoHandler}, and the two channels in place of {@code NioSocketChannel} and {@code NioServerSocketChannel}.
 *
 * <p>A state change of a {@link io.dunlin.tcp.TcpConnection} becomes an {@link io.netty.channel.IoEvent} on the
 * channel's event loop, which then inspects the connection. Changes that occur before the event is handled are
 * coalesced into it.
 */
@NullMarked
package io.dunlin.netty;

import org.jspecify.annotations.NullMarked;
