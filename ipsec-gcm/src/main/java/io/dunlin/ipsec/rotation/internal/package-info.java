/** The part of {@link io.dunlin.ipsec.rotation} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.ipsec.rotation.internal;

import org.jspecify.annotations.NullMarked;
