/**
 * The table that tells the data path how to reach each peer: directly, through a punched hole, through a relay or over
 * a link. Start with {@link io.dunlin.node.packet.routes.PathTable}. The control plane writes the table, and the
 * workers read immutable snapshots of it.
 */
@NullMarked
package io.dunlin.node.packet.routes;

import org.jspecify.annotations.NullMarked;
