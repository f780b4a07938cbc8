/** The text that users write: the encoding of their files, the syntax of durations, and its excerpts in errors. */
@NullMarked
package io.dunlin.common.text;

import org.jspecify.annotations.NullMarked;
