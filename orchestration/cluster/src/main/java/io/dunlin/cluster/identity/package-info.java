/** The public key infrastructure of a swarm: the root CA, join tokens, node certificates and mutual TLS. */
@NullMarked
package io.dunlin.cluster.identity;

import org.jspecify.annotations.NullMarked;
