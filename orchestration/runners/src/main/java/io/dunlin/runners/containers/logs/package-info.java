/** Reads the logs of a task's containers from the engine, in pages of bounded size. */
@NullMarked
package io.dunlin.runners.containers.logs;

import org.jspecify.annotations.NullMarked;
