/** Measures the memory usage and allocation speed of fully allocated address pools. */
@NullMarked
package io.dunlin.benchmarks.ipam;

import org.jspecify.annotations.NullMarked;
