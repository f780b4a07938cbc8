/** Handles the control API requests for recent flows. */
@NullMarked
package io.dunlin.daemon.handlers.flows;

import org.jspecify.annotations.NullMarked;
