/**
 * Compares the current build with the newest release, in its documented API and user interface and in mixed clusters, and
 * opens the stored state of every release.
 */
@NullMarked
package io.dunlin.compatibility;

import org.jspecify.annotations.NullMarked;
