@NullMarked
package io.dunlin.swarm;

import org.jspecify.annotations.NullMarked;
