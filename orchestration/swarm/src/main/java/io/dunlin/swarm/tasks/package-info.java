/**
 * What a node's task agent shares with its supervisors: a task's assignment and secrets, the reports to the managers,
 * and the environment that a simulation replaces. The subpackages depend on this package, and it depends on none of
 * them.
 */
@NullMarked
package io.dunlin.swarm.tasks;

import org.jspecify.annotations.NullMarked;
