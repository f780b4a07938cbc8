/**
 * Infrastructure shared by all packages of the node: loggers, the error log, and single-threaded background executors.
 */
@NullMarked
package io.dunlin.node.background;

import org.jspecify.annotations.NullMarked;
