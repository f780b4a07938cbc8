/**
 * Serves Docker's Engine API for the daemon's node. No other package of the daemon refers to the module
 * {@code io.dunlin.engine}, which the Java agent does not contain.
 */
@NullMarked
package io.dunlin.daemon.engine;

import org.jspecify.annotations.NullMarked;
