/**
 * The entry point of the Java agent, and its only API, {@link io.dunlin.agent.AgentCaller}. Only this package is on the class path of the application. Its subpackages, the
 * node and all libraries are loaded by {@link io.dunlin.agent.AgentClassLoader}.
 */
@NullMarked
package io.dunlin.agent;

import org.jspecify.annotations.NullMarked;
