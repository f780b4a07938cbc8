/**
 * Finds out why a connection fails. Start with {@link io.dunlin.node.explain.Explainer}.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.explain;

import org.jspecify.annotations.NullMarked;
