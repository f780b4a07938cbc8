/** Compares the user-space TCP stack with the Linux kernel's on a bandwidth-limited or lossy network path. */
@NullMarked
package io.dunlin.benchmarks.tcp;

import org.jspecify.annotations.NullMarked;
