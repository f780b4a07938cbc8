/** ESP with AES-GCM: security associations, replay windows and key derivation. */
@NullMarked
package io.dunlin.ipsec;

import org.jspecify.annotations.NullMarked;
