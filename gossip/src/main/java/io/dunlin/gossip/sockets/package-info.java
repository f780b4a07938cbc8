/**
 * The production implementation of {@link io.dunlin.gossip.transport.internal.Transport}: UDP and TCP sockets on an event loop,
 * and the limits on what peers can make them hold.
 */
@NullMarked
package io.dunlin.gossip.sockets;

import org.jspecify.annotations.NullMarked;
