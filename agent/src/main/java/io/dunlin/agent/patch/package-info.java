/**
 * The changes to the JDK that put a whole JVM on the overlay: channel providers, name resolution and the network
 * interface. {@link io.dunlin.agent.patch.JvmPatches} is the entry point, and {@link io.dunlin.agent.patch.Overlay} is
 * all that the patches know of the node.
 */
@NullMarked
package io.dunlin.agent.patch;

import org.jspecify.annotations.NullMarked;
