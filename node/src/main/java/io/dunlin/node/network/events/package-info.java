/** The events about other nodes, their endpoints, and the members of services. No class of this package is loaded until an application subscribes. */
@NullMarked
package io.dunlin.node.network.events;

import org.jspecify.annotations.NullMarked;
