/**
 * The control plane behind the control API. It manages networks and services, either locally on a standalone node or
 * through the swarm managers.
 */
@NullMarked
package io.dunlin.daemon.handlers.plane;

import org.jspecify.annotations.NullMarked;
