/** Requests, responses and routes, as the handlers of the Engine API see them. */
@NullMarked
package io.dunlin.engine.http;

import org.jspecify.annotations.NullMarked;
