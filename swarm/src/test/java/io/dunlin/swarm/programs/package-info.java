@NullMarked
package io.dunlin.swarm.programs;

import org.jspecify.annotations.NullMarked;
