/** Runs swarm tasks as containers on the host's Docker or Podman engine. */
@NullMarked
package io.dunlin.runners.containers;

import org.jspecify.annotations.NullMarked;
