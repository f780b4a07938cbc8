/**
 * Benchmarks of a complete overlay node. They are in the same package as the node, because injecting gossip records
 * requires package-private access.
 */
@NullMarked
package io.dunlin.node;

import org.jspecify.annotations.NullMarked;
