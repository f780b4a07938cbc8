/**
 * Benchmarks of whole nodes. They share the node's package, because injecting gossip records requires package-private
 * access.
 */
@NullMarked
package io.dunlin.node;

import org.jspecify.annotations.NullMarked;
