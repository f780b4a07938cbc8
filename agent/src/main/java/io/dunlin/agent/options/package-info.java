/** The agent's options, from the {@code -javaagent} flag and the environment. */
@NullMarked
package io.dunlin.agent.options;

import org.jspecify.annotations.NullMarked;
