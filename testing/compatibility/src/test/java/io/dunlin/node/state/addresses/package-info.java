/** Gives this module's tests access to a node's stored address state. */
@NullMarked
package io.dunlin.node.state.addresses;

import org.jspecify.annotations.NullMarked;
