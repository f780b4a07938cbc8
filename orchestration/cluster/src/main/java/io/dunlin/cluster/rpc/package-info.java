/**
 * RPC between the nodes of a swarm, over mutual TLS 1.3 on one TCP port. Each call returns a response, or a rejection
 * with a reason.
 */
@NullMarked
package io.dunlin.cluster.rpc;

import org.jspecify.annotations.NullMarked;
