/**
 * The building blocks of the key exchange between two nodes: a hybrid of X25519 and ML-KEM-768, and the fragmentation
 * of its messages. The protocol that uses them is in {@code io.dunlin.ipsec.rotation}. This package is not exported.
 */
@NullMarked
package io.dunlin.ipsec.exchange;

import org.jspecify.annotations.NullMarked;
