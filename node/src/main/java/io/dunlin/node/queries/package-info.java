/**
 * Queries that one node sends to another, for diagnostics.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.queries;

import org.jspecify.annotations.NullMarked;
