/** The data-path worker threads, their sockets, devices and counters, and the synthetic traffic for JIT warm-up. */
@NullMarked
package io.dunlin.node.packet.workers;

import org.jspecify.annotations.NullMarked;
