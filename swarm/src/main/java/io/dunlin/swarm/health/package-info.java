/** What a swarm adds to its nodes' health reports: the state of managers, nodes and services. */
@NullMarked
package io.dunlin.swarm.health;

import org.jspecify.annotations.NullMarked;
