/** The control API client, which the CLI uses to communicate with a running node. */
@NullMarked
package io.dunlin.daemon.api.client;

import org.jspecify.annotations.NullMarked;
