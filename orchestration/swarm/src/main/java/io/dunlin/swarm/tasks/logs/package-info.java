/**
 * The requests with which a manager reads a task's log, and their handler on the task's node.
 */
@NullMarked
package io.dunlin.swarm.tasks.logs;

import org.jspecify.annotations.NullMarked;
