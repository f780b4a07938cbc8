/** Adds what only the node knows about the containers of tasks to the answers of the host's engine. */
@NullMarked
package io.dunlin.engine.containers;

import org.jspecify.annotations.NullMarked;
