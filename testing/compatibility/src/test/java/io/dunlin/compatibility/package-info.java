/**
 * Compares the current build with each release: the Java API, the user interface, stored state, and mixed-version
 * clusters.
 */
@NullMarked
package io.dunlin.compatibility;

import org.jspecify.annotations.NullMarked;
