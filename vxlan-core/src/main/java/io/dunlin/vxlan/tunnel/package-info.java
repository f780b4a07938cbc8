/** A complete VXLAN tunnel endpoint without a node, into which a program adds a stage of its own. */
@NullMarked
package io.dunlin.vxlan.tunnel;

import org.jspecify.annotations.NullMarked;
