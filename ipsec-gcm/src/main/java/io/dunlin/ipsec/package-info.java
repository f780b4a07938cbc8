/**
 * ESP with AES-GCM: security associations, replay windows and key derivation.
 *
 * <p><b>This package is low-level.</b> It is for programs that manage their own keys. Others use {@link
 * io.dunlin.ipsec.endpoint.EspEndpoint}, or a node.
 */
@NullMarked
package io.dunlin.ipsec;

import org.jspecify.annotations.NullMarked;
