/** Connects the Docker network driver to the node's network reconciler, for {@code overlay-node run --docker}. */
@NullMarked
package io.dunlin.daemon.docker;

import org.jspecify.annotations.NullMarked;
