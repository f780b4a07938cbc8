/**
 * The table that tells the data path how to reach each peer: directly, through a punched hole, through a relay or over
 * a link. Start with {@link io.dunlin.node.routes.PathTable}. The control plane writes the table, and the workers read
 * immutable snapshots of it.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.routes;

import org.jspecify.annotations.NullMarked;
