/** Lets tests exhaust the heap at each allocation of the product in turn. Other modules compile it with their tests. */
@NullMarked
package io.dunlin.gossip.heap;

import org.jspecify.annotations.NullMarked;
