/**
 * Implements the swarm management operations. Each operation validates its input, commits a command through the
 * managers, and returns the resulting state.
 */
@NullMarked
package io.dunlin.swarm.manage;

import org.jspecify.annotations.NullMarked;
