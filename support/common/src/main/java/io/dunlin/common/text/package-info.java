/** The text that users write: the encoding of their files, and the syntax of durations. */
@NullMarked
package io.dunlin.common.text;

import org.jspecify.annotations.NullMarked;
