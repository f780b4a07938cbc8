@NullMarked
package io.dunlin.swarm.assembly;

import org.jspecify.annotations.NullMarked;
