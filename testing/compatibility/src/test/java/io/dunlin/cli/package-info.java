/** Gives this module's tests access to package-private parts of the command line. */
@NullMarked
package io.dunlin.cli;

import org.jspecify.annotations.NullMarked;
