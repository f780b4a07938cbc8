/**
 * Tests against the running kernel. Tests that need root create their own network namespace, or are skipped with a
 * reason.
 */
@NullMarked
package io.dunlin.vxlan.io.linux;

import org.jspecify.annotations.NullMarked;
