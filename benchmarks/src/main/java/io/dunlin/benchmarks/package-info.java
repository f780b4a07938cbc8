/** The benchmark runner ({@code benchmarks/run}), and the benchmarks that need only public APIs. */
@NullMarked
package io.dunlin.benchmarks;

import org.jspecify.annotations.NullMarked;
