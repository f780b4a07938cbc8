/**
 * Services, their backends and the backends' health, combined from local state and gossip.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.services;

import org.jspecify.annotations.NullMarked;
