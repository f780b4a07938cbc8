/**
 * Host-local facilities for Dunlin's programs: Unix socket servers with connection limits and timeouts, minimal HTTP,
 * and crash-safe files.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve Dunlin's own modules, and may
 * change in any version.
 */
@NullMarked
package io.dunlin.node.local;

import org.jspecify.annotations.NullMarked;
