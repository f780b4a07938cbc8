/** Puts a program on an encrypted overlay network. Start with {@link io.dunlin.overlay.Overlay}. */
@NullMarked
package io.dunlin.overlay;

import org.jspecify.annotations.NullMarked;
