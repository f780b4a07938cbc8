/** Finds a cluster without managers, and this host's address in it, before a node starts. */
@NullMarked
package io.dunlin.overlay.seeds;

import org.jspecify.annotations.NullMarked;
