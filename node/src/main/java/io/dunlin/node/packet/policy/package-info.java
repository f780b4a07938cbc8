/**
 * Enforces access rules in the data path, at the endpoint that they protect. {@code Guards} holds the compiled rules of
 * a node's endpoints, and {@code PolicyStage} describes how a packet is checked.
 */
@NullMarked
package io.dunlin.node.packet.policy;

import org.jspecify.annotations.NullMarked;
