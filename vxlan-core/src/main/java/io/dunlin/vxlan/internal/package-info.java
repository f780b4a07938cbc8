/** The part of {@link io.dunlin.vxlan} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.vxlan.internal;

import org.jspecify.annotations.NullMarked;
