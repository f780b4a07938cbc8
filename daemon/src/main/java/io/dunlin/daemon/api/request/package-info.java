/**
 * The requests of the control API: one record for each, grouped by resource. The client and the server share them, so each field is named once.
 *
 * <p>To add a request, declare a record with an {@link io.dunlin.daemon.api.request.Operation}, add a route to {@code Routes}, and describe it in
 * {@code docs/openapi.yaml}.
 */
@NullMarked
package io.dunlin.daemon.api.request;

import org.jspecify.annotations.NullMarked;
