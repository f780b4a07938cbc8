/**
 * The data-path worker threads, their sockets, devices and counters, and the synthetic traffic for JIT warm-up.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.workers;

import org.jspecify.annotations.NullMarked;
