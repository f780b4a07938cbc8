/**
 * TUN devices, batched UDP sockets and a poller, implemented with Linux system calls (x86-64 and aarch64). All of this
 * module's native calls are in this package and use the FFM API. {@link Linux#unavailableReason} reports in advance
 * whether they are possible.
 *
 * <p>Within the package, a system call wrapper returns its result, or the negated {@code errno} on failure.
 *
 * <p><b>This package is low-level.</b> It is for programs that manage Linux devices and namespaces themselves.
 */
@NullMarked
package io.dunlin.vxlan.io.linux.internal;

import org.jspecify.annotations.NullMarked;
