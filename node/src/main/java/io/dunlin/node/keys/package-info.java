/**
 * Key management for encrypted networks: generates and rotates keys together with the other nodes, and installs them in
 * the workers.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.keys;

import org.jspecify.annotations.NullMarked;
