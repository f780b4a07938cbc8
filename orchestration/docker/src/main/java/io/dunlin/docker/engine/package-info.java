/** The client for the Docker Engine API. */
@NullMarked
package io.dunlin.docker.engine;

import org.jspecify.annotations.NullMarked;
