@NullMarked
package io.dunlin.swarm.health;

import org.jspecify.annotations.NullMarked;
