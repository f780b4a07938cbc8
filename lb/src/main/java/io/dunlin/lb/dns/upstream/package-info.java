/**
 * Forwards queries for external names to upstream resolvers, either the host's or configured ones. The code is blocking.
 */
@NullMarked
package io.dunlin.lb.dns.upstream;

import org.jspecify.annotations.NullMarked;
