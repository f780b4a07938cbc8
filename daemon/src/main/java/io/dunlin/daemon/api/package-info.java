/**
 * How commands talk to a running node: a Unix domain socket, one line of JSON as the request, lines of JSON as the answer. What can be asked is in
 * {@link io.dunlin.cli.control.requests}, which needs this package and not the other way round.
 */
@NullMarked
package io.dunlin.daemon.api;

import org.jspecify.annotations.NullMarked;
