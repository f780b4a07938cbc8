/** Lets tests exhaust the heap at each allocation of the product in turn. The tests of the module overlay use it too. */
@NullMarked
package io.dunlin.node.heap;

import org.jspecify.annotations.NullMarked;
