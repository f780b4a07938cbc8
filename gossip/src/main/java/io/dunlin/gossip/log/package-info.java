/** Logging for members and nodes, which sanitizes text received from other machines before it is logged. */
@NullMarked
package io.dunlin.gossip.log;

import org.jspecify.annotations.NullMarked;
