/**
 * The control API requests, with one record per request, grouped by resource. The client and the server share these
 * records, so each field name is declared only once.
 *
 * <p>To add a request, declare a record annotated with {@link io.dunlin.daemon.api.request.Operation}, add a route to
 * {@code Routes}, and document it in {@code docs/openapi.yaml}.
 */
@NullMarked
package io.dunlin.daemon.api.request;

import org.jspecify.annotations.NullMarked;
