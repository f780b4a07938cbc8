/**
 * The networks that a node is attached to. {@link io.dunlin.node.network.NodeNetworks} opens and closes them, and
 * {@link io.dunlin.node.network.LocalEndpoints} describes how an endpoint is attached.
 */
@NullMarked
package io.dunlin.node.network;

import org.jspecify.annotations.NullMarked;
