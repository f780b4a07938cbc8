/** The part of {@link io.dunlin.lb.dns.upstream} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.lb.dns.upstream.internal;

import org.jspecify.annotations.NullMarked;
