/** Checks the product against the test vectors of docs/internals/cryptography.md. */
@NullMarked
package io.dunlin.compatibility.vectors;

import org.jspecify.annotations.NullMarked;
