/** Tests that Dunlin works as a dependency of the applications in {@code testing/interop/consumers}. */
@NullMarked
package io.dunlin.interop.consumers;

import org.jspecify.annotations.NullMarked;
