/** Tests of the text that commands print. */
@NullMarked
package io.dunlin.cli.output;

import org.jspecify.annotations.NullMarked;
