/** Adds the state of a swarm's managers, nodes and services to the health reports of its nodes. */
@NullMarked
package io.dunlin.swarm.health;

import org.jspecify.annotations.NullMarked;
