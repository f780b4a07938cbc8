/** What a running node can be asked through its control socket: one class for each request, all of them listed in {@code Requests}. */
@NullMarked
package io.dunlin.daemon.handlers;

import org.jspecify.annotations.NullMarked;
