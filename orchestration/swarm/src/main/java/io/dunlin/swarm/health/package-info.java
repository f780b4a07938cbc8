/** Detects problems with a swarm's managers, nodes and services, and adds them to each node's health report. */
@NullMarked
package io.dunlin.swarm.health;

import org.jspecify.annotations.NullMarked;
