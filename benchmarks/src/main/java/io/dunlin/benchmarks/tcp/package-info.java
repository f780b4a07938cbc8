/** Compares the user-space TCP with Linux's on a bandwidth-limited or lossy path. */
@NullMarked
package io.dunlin.benchmarks.tcp;

import org.jspecify.annotations.NullMarked;
