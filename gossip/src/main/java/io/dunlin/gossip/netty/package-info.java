/**
 * The production implementations of {@link io.dunlin.gossip.transport.Clock} and
 * {@link io.dunlin.gossip.transport.Transport}, which run on a Netty event loop.
 */
@NullMarked
package io.dunlin.gossip.netty;

import org.jspecify.annotations.NullMarked;
