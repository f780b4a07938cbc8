/**
 * The node's side of the Container Network Interface (CNI 1.1) plugin, through which container runtimes attach
 * containers.
 */
@NullMarked
package io.dunlin.daemon.cni;

import org.jspecify.annotations.NullMarked;
