/**
 * The HTTP endpoints for browsers and scrapers: the web UI and metrics. Both get their data from the same control API
 * queries as the commands.
 */
@NullMarked
package io.dunlin.daemon.web;

import org.jspecify.annotations.NullMarked;
