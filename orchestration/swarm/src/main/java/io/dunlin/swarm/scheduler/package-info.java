/** What the scheduler knows in addition to the cluster state: the leader's observations, and the nodes' task kinds. */
@NullMarked
package io.dunlin.swarm.scheduler;

import org.jspecify.annotations.NullMarked;
