/**
 * Wire formats, represented in two ways. The {@code XxxHeader} classes provide static field accessors that take a
 * memory region and an offset. They do not validate, so the caller must check the length first. Records represent
 * values that need validation because not every bit pattern is legal. This package depends on no other part of the
 * project.
 */
@NullMarked
package io.dunlin.vxlan.wire;

import org.jspecify.annotations.NullMarked;
