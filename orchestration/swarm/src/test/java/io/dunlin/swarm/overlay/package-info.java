@NullMarked
package io.dunlin.swarm.overlay;

import org.jspecify.annotations.NullMarked;
