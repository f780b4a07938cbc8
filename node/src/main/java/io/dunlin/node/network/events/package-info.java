/** The events about other nodes and their endpoints. No class of this package is loaded until an application subscribes. */
@NullMarked
package io.dunlin.node.network.events;

import org.jspecify.annotations.NullMarked;
