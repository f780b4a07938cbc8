/** The networks and services that control requests act on: those of the node itself, or those of its swarm. */
@NullMarked
package io.dunlin.daemon.handlers.plane;

import org.jspecify.annotations.NullMarked;
