/**
 * The DNS service (RFC 1035) that workloads reach at their network's gateway address. {@link io.dunlin.lb.dns.Zone}
 * holds the names of a network, {@link io.dunlin.lb.dns.DnsResponder} turns a query into its response in place, and
 * {@code NameAnswer} does the same for a whole packet. Queries for external names are forwarded by
 * {@code io.dunlin.lb.dns.upstream}.
 *
 * <p><b>This package is low-level.</b> It is for programs that answer DNS queries without a node.
 */
@NullMarked
package io.dunlin.lb.dns;

import org.jspecify.annotations.NullMarked;
