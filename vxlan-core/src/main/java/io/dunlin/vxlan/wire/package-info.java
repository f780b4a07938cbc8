/**
 * Wire formats, at two levels. The {@code XxxHeader} classes are static accessors over (memory, offset) that do not
 * validate, and rely on the caller's length check for bounds. Records represent values for which not every bit pattern
 * is valid. This package depends on no other part of the project.
 */
@NullMarked
package io.dunlin.vxlan.wire;

import org.jspecify.annotations.NullMarked;
