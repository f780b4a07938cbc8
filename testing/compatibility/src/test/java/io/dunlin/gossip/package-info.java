/** Gives simulations access to the gossip protocol. */
@NullMarked
package io.dunlin.gossip;

import org.jspecify.annotations.NullMarked;
