/** The agent's messages and progress reports. They go to standard error, and bypass the application's logging. */
@NullMarked
package io.dunlin.agent.log;

import org.jspecify.annotations.NullMarked;
