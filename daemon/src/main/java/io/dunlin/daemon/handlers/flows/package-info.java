/** Handles the control API requests for recent flows, and derives the service map and access rules from them. */
@NullMarked
package io.dunlin.daemon.handlers.flows;

import org.jspecify.annotations.NullMarked;
