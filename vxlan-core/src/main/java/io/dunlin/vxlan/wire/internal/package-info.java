/** The part of {@link io.dunlin.vxlan.wire} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.vxlan.wire.internal;

import org.jspecify.annotations.NullMarked;
