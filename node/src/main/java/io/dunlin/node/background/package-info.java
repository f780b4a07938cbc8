/**
 * Infrastructure shared by all packages of the node: loggers, the error log, and single-threaded background executors.
 *
 * <p>This package is internal; the public API is {@code io.dunlin.node}. The types here are public only for use by the
 * node's other packages, and may change in any release.
 */
@NullMarked
package io.dunlin.node.background;

import org.jspecify.annotations.NullMarked;
