/**
 * Checks the interface that users and scripts depend on. {@code baseline/typed.txt} lists it line by line, and
 * {@link io.dunlin.compatibility.typed.TypedTest} verifies each line against the real program.
 */
@NullMarked
package io.dunlin.compatibility.typed;

import org.jspecify.annotations.NullMarked;
