/**
 * The fields of Services and EndpointSlices that decide where a connection goes, and their JSON forms. The readers
 * stream their input and skip all other fields, so a document is never in memory as a whole.
 */
@NullMarked
package io.dunlin.kubernetes.objects;

import org.jspecify.annotations.NullMarked;
