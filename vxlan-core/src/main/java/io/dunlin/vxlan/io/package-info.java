/** Batch-oriented device and socket interfaces, and their portable implementations. */
@NullMarked
package io.dunlin.vxlan.io;

import org.jspecify.annotations.NullMarked;
