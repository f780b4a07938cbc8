/** The selectable TCP channels and their socket adaptors. */
@NullMarked
package io.dunlin.nio.stream;

import org.jspecify.annotations.NullMarked;
