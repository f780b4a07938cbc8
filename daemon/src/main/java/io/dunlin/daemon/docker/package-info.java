/** What {@code overlay-node run --docker} adds to a node: Docker's driver, on the networks that the node keeps up. */
@NullMarked
package io.dunlin.daemon.docker;

import org.jspecify.annotations.NullMarked;
