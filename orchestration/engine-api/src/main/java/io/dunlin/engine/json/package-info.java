/** JSON as Docker's clients write and read it. */
@NullMarked
package io.dunlin.engine.json;

import org.jspecify.annotations.NullMarked;
