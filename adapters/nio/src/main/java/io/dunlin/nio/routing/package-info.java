/** The rules that decide whether an address belongs to the overlay network or to the host. */
@NullMarked
package io.dunlin.nio.routing;

import org.jspecify.annotations.NullMarked;
