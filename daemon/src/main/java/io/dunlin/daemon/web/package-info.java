/**
 * The HTTP endpoints for the web UI and for metrics scraping. Both use the same control API queries as the command
 * line.
 */
@NullMarked
package io.dunlin.daemon.web;

import org.jspecify.annotations.NullMarked;
