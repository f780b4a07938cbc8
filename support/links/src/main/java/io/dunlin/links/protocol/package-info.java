/** The wire protocol of links: the preamble, the handshake, frames and keepalives. It opens no sockets. */
@NullMarked
package io.dunlin.links.protocol;

import org.jspecify.annotations.NullMarked;
