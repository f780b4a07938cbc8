/** Serves {@code /tasks}, and maps the states of tasks to Docker's. */
@NullMarked
package io.dunlin.engine.tasks;

import org.jspecify.annotations.NullMarked;
