/**
 * Connects the parts that reach nodes behind NAT: gossip's links and dial-back check, the protocol that chooses paths,
 * and the data path that uses them. Start with {@link io.dunlin.node.nat.PathAgent}.
 */
@NullMarked
package io.dunlin.node.nat;

import org.jspecify.annotations.NullMarked;
