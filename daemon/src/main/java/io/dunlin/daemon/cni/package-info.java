/**
 * The daemon side of the Container Network Interface (CNI 1.1) plugin. Container runtimes use the plugin to attach
 * containers to overlay networks.
 */
@NullMarked
package io.dunlin.daemon.cni;

import org.jspecify.annotations.NullMarked;
