/**
 * Lists and watches resources on the API server. A {@link io.dunlin.kubernetes.client.Reflector} sends the requests for
 * one resource through an {@link io.dunlin.kubernetes.client.ApiClient}, and passes what it learns to a {@link
 * io.dunlin.kubernetes.client.Store}.
 */
@NullMarked
package io.dunlin.kubernetes.client;

import org.jspecify.annotations.NullMarked;
