/** The abstractions that the membership protocol runs on: addresses, the transport and the clock. */
@NullMarked
package io.dunlin.gossip.transport;

import org.jspecify.annotations.NullMarked;
