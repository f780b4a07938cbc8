/** The part of {@link io.dunlin.tcp.sockets} that only Dunlin's modules use. Not API. */
@NullMarked
package io.dunlin.tcp.sockets.internal;

import org.jspecify.annotations.NullMarked;
