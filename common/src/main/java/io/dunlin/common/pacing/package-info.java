/** Backoff, rate limits and fair shares. Time and randomness are arguments, so simulations are reproducible. */
@NullMarked
package io.dunlin.common.pacing;

import org.jspecify.annotations.NullMarked;
