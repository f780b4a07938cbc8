/** The calls to Docker or Podman that run a task: containers, images, volumes and health commands. */
@NullMarked
package io.dunlin.runners.containers.engine;

import org.jspecify.annotations.NullMarked;
