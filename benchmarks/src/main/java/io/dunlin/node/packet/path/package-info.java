/**
 * Benchmarks of the inbound and outbound data paths. They are in the same package as the data path classes, because
 * they need package-private access.
 */
@NullMarked
package io.dunlin.node.packet.path;

import org.jspecify.annotations.NullMarked;
