/** The part of {@link io.dunlin.lb.dns} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.lb.dns.internal;

import org.jspecify.annotations.NullMarked;
