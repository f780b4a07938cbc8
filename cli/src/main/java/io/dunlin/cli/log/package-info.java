/** Configures the level and format of the program's log. The library writes the log through SLF4J. */
@NullMarked
package io.dunlin.cli.log;

import org.jspecify.annotations.NullMarked;
