/**
 * The data-path stages for peers that are not reached directly: relaying, control frames, and packets on links. Start
 * with {@link io.dunlin.node.transit.Transit}. Only control frames cause allocation.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.transit;

import org.jspecify.annotations.NullMarked;
