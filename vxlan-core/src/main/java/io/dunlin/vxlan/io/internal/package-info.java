/** The part of {@link io.dunlin.vxlan.io} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.vxlan.io.internal;

import org.jspecify.annotations.NullMarked;
