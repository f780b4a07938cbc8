/**
 * Infrastructure shared by all packages of the node: loggers, the error log, and single-threaded background executors.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.background;

import org.jspecify.annotations.NullMarked;
