@NullMarked
package io.dunlin.swarm.tasks.logs;

import org.jspecify.annotations.NullMarked;
