/** Connections between the nodes of a swarm: mutual TLS 1.3 on one TCP port, and calls on it that are answered or refused in words. */
@NullMarked
package io.dunlin.cluster.rpc;

import org.jspecify.annotations.NullMarked;
