/** The binary encoding for all data that swarm managers persist or send over the network. */
@NullMarked
package io.dunlin.cluster.bytes;

import org.jspecify.annotations.NullMarked;
