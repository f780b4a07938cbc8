@NullMarked
package io.dunlin.node.packet.flows;

import org.jspecify.annotations.NullMarked;
