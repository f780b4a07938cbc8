/** Gives simulations access to the rules of the seed search. */
@NullMarked
package io.dunlin.overlay.seeds;

import org.jspecify.annotations.NullMarked;
