/** The client of the control API, which the command line uses to talk to a running node. */
@NullMarked
package io.dunlin.daemon.api.client;

import org.jspecify.annotations.NullMarked;
