@NullMarked
package io.dunlin.swarm.service.stored;

import org.jspecify.annotations.NullMarked;
