/**
 * Checks the exported Java API: {@link io.dunlin.compatibility.api.ApiSurface} reads it,
 * {@link io.dunlin.compatibility.api.DocumentedApi} selects what is promised,
 * {@link io.dunlin.compatibility.api.ApiListing} stores it as text, and {@link io.dunlin.compatibility.api.ApiChanges}
 * compares two versions.
 */
@NullMarked
package io.dunlin.compatibility.api;

import org.jspecify.annotations.NullMarked;
