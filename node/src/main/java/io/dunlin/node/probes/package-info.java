/**
 * Probes that test the data path to each other node for reachability and path MTU.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.probes;

import org.jspecify.annotations.NullMarked;
