/**
 * The replicated state machine of a swarm. {@link io.dunlin.cluster.state.ClusterState} applies requests one at a time,
 * and each outcome depends only on the earlier requests. It uses no clock, randomness or I/O: timestamps and new IDs
 * arrive with the requests.
 */
@NullMarked
package io.dunlin.cluster.state;

import org.jspecify.annotations.NullMarked;
