/** Starts the JVM's node and joins a cluster or a swarm. Begin with {@link io.dunlin.agent.node.AgentNode}. */
@NullMarked
package io.dunlin.agent.node;

import org.jspecify.annotations.NullMarked;
