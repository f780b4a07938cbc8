/** An API server on loopback, and the JSON that it sends. */
@NullMarked
package io.dunlin.kubernetes.mock;

import org.jspecify.annotations.NullMarked;
