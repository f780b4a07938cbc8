/** Follows the key file and the token file of a running program, so that rotating a secret needs no restart. */
@NullMarked
package io.dunlin.overlay.secrets;

import org.jspecify.annotations.NullMarked;
