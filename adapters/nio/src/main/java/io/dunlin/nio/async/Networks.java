package io.dunlin.nio.async;

import io.dunlin.nio.routing.Routing;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.nio.channels.spi.SelectorProvider;

/**
 * The two networks between which an asynchronous channel chooses.
 *
 * @param overlay opens channels that use only the overlay
 * @param host opens the channels on the host
 */
public record Networks(Routing routing, SelectorProvider overlay, AsynchronousChannelProvider host) {}
