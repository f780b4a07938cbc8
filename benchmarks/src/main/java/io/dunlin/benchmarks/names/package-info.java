/** Compares the DNS server with dnsmasq; see {@code benchmarks/names}. */
@NullMarked
package io.dunlin.benchmarks.names;

import org.jspecify.annotations.NullMarked;
