/** Feeds the configuration file into the node's {@linkplain io.dunlin.node.reconcile.NetworkReconciler reconciler}, at startup and on each reload. */
@NullMarked
package io.dunlin.daemon.desired;

import org.jspecify.annotations.NullMarked;
