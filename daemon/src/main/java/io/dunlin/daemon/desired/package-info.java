/**
 * What is wanted of a running node's networks, by its file and by commands. It is in {@link io.dunlin.daemon.desired.DesiredState}, and
 * {@link io.dunlin.daemon.desired.NetworkReconciler} follows when it changes.
 */
@NullMarked
package io.dunlin.daemon.desired;

import org.jspecify.annotations.NullMarked;
