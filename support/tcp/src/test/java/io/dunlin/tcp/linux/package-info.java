/**
 * Compares Dunlin's TCP with Linux's. Each {@link io.dunlin.tcp.linux.Scenario} runs on both implementations, over the
 * same emulated path, and must give the application the same results in about the same time.
 */
@NullMarked
package io.dunlin.tcp.linux;

import org.jspecify.annotations.NullMarked;
