@NullMarked
package io.dunlin.node.packet.policy;

import org.jspecify.annotations.NullMarked;
