/**
 * Wire formats of ESP (RFC 4303, 4106).
 *
 * <p><b>This package is low-level.</b> It is for programs that read or write ESP packets themselves.
 */
@NullMarked
package io.dunlin.ipsec.wire;

import org.jspecify.annotations.NullMarked;
