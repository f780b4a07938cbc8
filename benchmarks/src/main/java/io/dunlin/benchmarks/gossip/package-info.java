/** Compares Dunlin's gossip with HashiCorp memberlist, using clusters on loopback. */
@NullMarked
package io.dunlin.benchmarks.gossip;

import org.jspecify.annotations.NullMarked;
