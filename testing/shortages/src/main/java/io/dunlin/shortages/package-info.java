/** Lets tests exhaust the heap at each allocation of the product in turn, or occupy the carriers of virtual threads. */
@NullMarked
package io.dunlin.shortages;

import org.jspecify.annotations.NullMarked;
