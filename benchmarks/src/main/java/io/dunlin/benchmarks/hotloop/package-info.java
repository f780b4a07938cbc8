/**
 * Benchmarks of the hot loop: the node's own packet paths with a virtual IP, VXLAN and ESP, between a device and a
 * socket that copy each packet once and make no system calls.
 */
@NullMarked
package io.dunlin.benchmarks.hotloop;

import org.jspecify.annotations.NullMarked;
