/** Follows the token file of a running program, so that rotating the token needs no restart. */
@NullMarked
package io.dunlin.overlay.secrets;

import org.jspecify.annotations.NullMarked;
