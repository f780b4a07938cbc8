/** Gives simulations access to the constructors of the node module. */
@NullMarked
package io.dunlin.node;

import org.jspecify.annotations.NullMarked;
