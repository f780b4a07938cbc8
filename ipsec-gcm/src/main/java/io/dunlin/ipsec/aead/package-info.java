/** AES-GCM engines, selected according to what the machine provides. Keys are stored off-heap and wiped after use. */
@NullMarked
package io.dunlin.ipsec.aead;

import org.jspecify.annotations.NullMarked;
