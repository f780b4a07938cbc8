/**
 * Wire formats, represented in two ways. The {@code XxxHeader} classes provide static field accessors that take a
 * memory region and an offset. They do not validate, so the caller must check the length first. Records represent
 * values that need validation because not every bit pattern is legal. This package depends on no other part of the
 * project.
 *
 * <p><b>This package is low-level.</b> It is for programs that read or write packets. Others need only its value types,
 * such as {@link io.dunlin.vxlan.wire.IpAddress} and {@link io.dunlin.vxlan.wire.Cidr}.
 */
@NullMarked
package io.dunlin.vxlan.wire;

import org.jspecify.annotations.NullMarked;
