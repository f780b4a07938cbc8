/**
 * How managers agree on the order of requests: MicroRaft, behind {@link io.dunlin.cluster.raft.Consensus}. Clock, randomness, threads, messages and files are handed in, so
 * that the same code runs in a simulation on virtual time.
 */
@NullMarked
package io.dunlin.cluster.raft;

import org.jspecify.annotations.NullMarked;
