/** Offers the data path's index of access rules to the modules that apply the same rules elsewhere. */
@NullMarked
package io.dunlin.node.packet.policy.matching;

import org.jspecify.annotations.NullMarked;
