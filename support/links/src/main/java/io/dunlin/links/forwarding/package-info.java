/**
 * Carries gossip's packets and calls to members that cannot be dialed. {@link
 * io.dunlin.links.forwarding.RoutedTransport} describes the flow. Everything is confined to the protocol thread, unless
 * it is documented as thread-safe.
 */
@NullMarked
package io.dunlin.links.forwarding;

import org.jspecify.annotations.NullMarked;
