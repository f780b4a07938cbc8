/**
 * Raft consensus among the managers: MicroRaft, wrapped by {@link io.dunlin.cluster.raft.Consensus}. The clock,
 * randomness, threads, transport and files are injected, so that the same code runs in a simulation on virtual time.
 */
@NullMarked
package io.dunlin.cluster.raft;

import org.jspecify.annotations.NullMarked;
