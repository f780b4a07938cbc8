/**
 * The embeddable overlay node. Start an {@link io.dunlin.node.OverlayNode}, attach it to networks, and attach endpoints
 * to those networks.
 */
@NullMarked
package io.dunlin.node;

import org.jspecify.annotations.NullMarked;
