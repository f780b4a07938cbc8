/**
 * Benchmarks of the inbound and outbound paths. They share the paths' package, because they need package-private
 * access.
 */
@NullMarked
package io.dunlin.node.path;

import org.jspecify.annotations.NullMarked;
