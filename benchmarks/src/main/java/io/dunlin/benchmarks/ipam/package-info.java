/** Measures the memory and time costs of full address pools. */
@NullMarked
package io.dunlin.benchmarks.ipam;

import org.jspecify.annotations.NullMarked;
