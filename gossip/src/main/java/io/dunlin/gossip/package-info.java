/**
 * SWIM membership with the Lifeguard extensions (arXiv 1707.00788), interoperable with clusters of Go memberlist
 * agents.
 */
@NullMarked
package io.dunlin.gossip;

import org.jspecify.annotations.NullMarked;
