/** The part of {@link io.dunlin.vxlan.io.linux} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.vxlan.io.linux.internal;

import org.jspecify.annotations.NullMarked;
