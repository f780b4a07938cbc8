/** The meaning of each field of Docker's {@code ServiceSpec}, with one class for each subject. */
@NullMarked
package io.dunlin.engine.spec.fields;

import org.jspecify.annotations.NullMarked;
