/** Reads what users supply, such as addresses, key files and tokens, and reports their mistakes in one line. */
@NullMarked
package io.dunlin.overlay.input;

import org.jspecify.annotations.NullMarked;
