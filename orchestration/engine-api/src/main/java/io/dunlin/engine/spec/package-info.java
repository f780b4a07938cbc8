/** Translates between Docker's {@code ServiceSpec} and a service definition. Start with {@link io.dunlin.engine.spec.SpecReader}. */
@NullMarked
package io.dunlin.engine.spec;

import org.jspecify.annotations.NullMarked;
