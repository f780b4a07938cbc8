/** Probes that test the data path to each other node for reachability and path MTU. */
@NullMarked
package io.dunlin.node.nat.probes;

import org.jspecify.annotations.NullMarked;
