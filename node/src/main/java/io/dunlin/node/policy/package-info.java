/**
 * Enforces access rules in the data path, at the endpoint that they protect. {@code Guards} holds the compiled rules of
 * a node's endpoints, and {@code PolicyStage} describes how a packet is checked.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.policy;

import org.jspecify.annotations.NullMarked;
