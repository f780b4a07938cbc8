/** Tasks of a swarm's services that are containers of the host's engine. */
@NullMarked
package io.dunlin.runners.containers;

import org.jspecify.annotations.NullMarked;
