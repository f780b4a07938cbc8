/** Serves the logs of services and tasks as Docker's multiplexed stream. */
@NullMarked
package io.dunlin.engine.logs;

import org.jspecify.annotations.NullMarked;
