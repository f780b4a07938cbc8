package io.dunlin.links.forwarding;

import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.links.envelope.PortFrameCodec;
import java.util.random.RandomGenerator;

/**
 * What the parts of one member's routing share.
 *
 * @param sockets the transport that reaches ordinary members directly
 * @param hasKey whether there is a gossip key, without which nothing is forwarded
 * @param maxHeap the maximum heap size of the process in bytes, from which the memory limits are derived
 */
public record ForwardingContext(
        String name,
        Clock clock,
        RandomGenerator random,
        Transport sockets,
        PortFrameCodec frames,
        boolean hasKey,
        Directory directory,
        OpenLinks links,
        RoutingDrop.Counter drops,
        long maxHeap) {}
