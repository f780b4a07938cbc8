/** Turns the changes of the cluster state and of the nodes' liveness into the events of {@code Swarm.watch}. */
@NullMarked
package io.dunlin.swarm.watch;

import org.jspecify.annotations.NullMarked;
