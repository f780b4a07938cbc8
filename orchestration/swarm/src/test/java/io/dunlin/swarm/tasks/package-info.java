@NullMarked
package io.dunlin.swarm.tasks;

import org.jspecify.annotations.NullMarked;
