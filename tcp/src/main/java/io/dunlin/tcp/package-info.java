/**
 * TCP (RFC 9293) and UDP as pure state machines, which take packets and the time as input and produce packets. Start
 * with {@link io.dunlin.tcp.TcpStack}. The package has no threads, clocks or sockets, and is not thread-safe.
 */
@NullMarked
package io.dunlin.tcp;

import org.jspecify.annotations.NullMarked;
