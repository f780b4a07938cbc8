/**
 * AES-GCM engines, selected according to what the machine provides. Keys are stored off-heap and wiped after use.
 *
 * <p><b>This package is low-level.</b> It is for programs that choose or call a cipher themselves.
 */
@NullMarked
package io.dunlin.ipsec.aead;

import org.jspecify.annotations.NullMarked;
