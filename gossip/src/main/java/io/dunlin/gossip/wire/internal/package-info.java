/** The part of {@link io.dunlin.gossip.wire} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.gossip.wire.internal;

import org.jspecify.annotations.NullMarked;
