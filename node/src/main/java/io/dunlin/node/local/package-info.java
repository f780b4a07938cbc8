/**
 * Host-local facilities for Dunlin's programs: Unix socket servers with connection limits and timeouts, minimal HTTP,
 * and crash-safe files.
 */
@NullMarked
package io.dunlin.node.local;

import org.jspecify.annotations.NullMarked;
