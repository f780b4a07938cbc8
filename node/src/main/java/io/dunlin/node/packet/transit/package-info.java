/**
 * The data-path stages for peers that are not reached directly: relaying, control frames, and packets on links. Start
 * with {@link io.dunlin.node.packet.transit.Transit}. Only control frames cause allocation.
 */
@NullMarked
package io.dunlin.node.packet.transit;

import org.jspecify.annotations.NullMarked;
