/**
 * An overlay without gossip, for a platform that already knows its members and gives each its own address. Two workloads
 * pair up when one calls the other. Start with {@link io.dunlin.kubernetes.pairs.Pairings}.
 */
@NullMarked
package io.dunlin.kubernetes.pairs;

import org.jspecify.annotations.NullMarked;
