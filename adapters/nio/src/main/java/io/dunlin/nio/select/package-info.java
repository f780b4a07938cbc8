/** The selector, and the interface through which a channel reports its readiness to selectors and blocked threads. */
@NullMarked
package io.dunlin.nio.select;

import org.jspecify.annotations.NullMarked;
