/**
 * The abstractions that the membership protocol runs on: addresses, the transport and the clock.
 *
 * <p><b>This package is low-level.</b> It is for programs that supply or simulate a transport. Others need only {@link
 * io.dunlin.gossip.transport.HostPort}.
 */
@NullMarked
package io.dunlin.gossip.transport;

import org.jspecify.annotations.NullMarked;
