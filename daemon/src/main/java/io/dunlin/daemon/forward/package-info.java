/** Port forwarding and a SOCKS proxy from the host into an overlay network. */
@NullMarked
package io.dunlin.daemon.forward;

import org.jspecify.annotations.NullMarked;
