/** The byte streams that carry links and connections to managers: TCP, TLS and HTTP CONNECT tunnels. */
@NullMarked
package io.dunlin.links.streams;

import org.jspecify.annotations.NullMarked;
