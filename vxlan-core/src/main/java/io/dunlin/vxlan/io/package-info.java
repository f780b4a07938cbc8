/**
 * Batch-oriented device and socket interfaces, and their portable implementations.
 *
 * <p><b>This package is low-level.</b> It is for programs that supply or read packets themselves.
 */
@NullMarked
package io.dunlin.vxlan.io;

import org.jspecify.annotations.NullMarked;
