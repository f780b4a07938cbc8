/** Ports of a host that lead into a network. */
@NullMarked
package io.dunlin.daemon.forward;

import org.jspecify.annotations.NullMarked;
