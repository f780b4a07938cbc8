/** Datagram channels that use the overlay network and the host's network at once, and their socket adaptor. */
@NullMarked
package io.dunlin.nio.datagram;

import org.jspecify.annotations.NullMarked;
