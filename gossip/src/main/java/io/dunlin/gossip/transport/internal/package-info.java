/** The part of {@link io.dunlin.gossip.transport} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.gossip.transport.internal;

import org.jspecify.annotations.NullMarked;
