@NullMarked
package io.dunlin.daemon.swarm;

import org.jspecify.annotations.NullMarked;
