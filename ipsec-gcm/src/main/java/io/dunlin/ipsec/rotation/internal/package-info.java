/**
 * Key rotation. All nodes share a key ring, from which each pair of nodes derives its security associations. A new key
 * replaces the old one without packet loss. Start with {@link io.dunlin.ipsec.rotation.internal.Rotation}; docs/adr/0018 gives
 * the rationale. Each pair also mixes in the secret of its own key exchange: see {@code KeyExchanges} and docs/adr/0018.
 *
 * <p>The protocol core is pure: time, randomness and network I/O are supplied by the caller.
 *
 * <p><b>This package is low-level.</b> It is for programs that drive the protocol themselves. Others need only its
 * settings, such as {@link io.dunlin.ipsec.rotation.RotationConfig}.
 */
@NullMarked
package io.dunlin.ipsec.rotation.internal;

import org.jspecify.annotations.NullMarked;
