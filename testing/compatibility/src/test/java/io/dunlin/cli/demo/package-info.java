/** Gives this module's tests access to package-private parts of the demo. */
@NullMarked
package io.dunlin.cli.demo;

import org.jspecify.annotations.NullMarked;
