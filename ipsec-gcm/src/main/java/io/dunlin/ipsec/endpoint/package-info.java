/**
 * Encrypted datagrams between named peers, with automatic key rotation, for programs that use this module without a
 * node. {@link io.dunlin.ipsec.endpoint.EspEndpoint} is its whole API.
 */
@NullMarked
package io.dunlin.ipsec.endpoint;

import org.jspecify.annotations.NullMarked;
