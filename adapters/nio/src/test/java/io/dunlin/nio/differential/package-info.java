/** Runs seeded operations on TCP channels and selectors, and compares the outcomes with those of the JDK's own. */
@NullMarked
package io.dunlin.nio.differential;

import org.jspecify.annotations.NullMarked;
