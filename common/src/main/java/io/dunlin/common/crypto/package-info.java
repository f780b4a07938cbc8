/** SHA-256, HMAC and HKDF on the primitives that every JDK provides. */
@NullMarked
package io.dunlin.common.crypto;

import org.jspecify.annotations.NullMarked;
