/** The part of {@link io.dunlin.ipsec} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.ipsec.internal;

import org.jspecify.annotations.NullMarked;
