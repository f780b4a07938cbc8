/** The part of {@link io.dunlin.lb} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.lb.internal;

import org.jspecify.annotations.NullMarked;
