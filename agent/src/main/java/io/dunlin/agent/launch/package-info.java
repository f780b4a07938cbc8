/** The start and the end of a JVM that runs with the agent. Begin with {@link io.dunlin.agent.launch.Launcher}. */
@NullMarked
package io.dunlin.agent.launch;

import org.jspecify.annotations.NullMarked;
