/** The structure of Docker's {@code ServiceSpec} as a JSON document, without regard to its meaning. */
@NullMarked
package io.dunlin.engine.spec.schema;

import org.jspecify.annotations.NullMarked;
