/** The services of a network on this node: its own services, its backends, and their access policies. */
@NullMarked
package io.dunlin.node.network.services;

import org.jspecify.annotations.NullMarked;
