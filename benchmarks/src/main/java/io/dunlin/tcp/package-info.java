/** Benchmarks of the TCP protocol code on its own, without sockets. */
@NullMarked
package io.dunlin.tcp;

import org.jspecify.annotations.NullMarked;
