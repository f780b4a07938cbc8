@NullMarked
package io.dunlin.node.packet.transit;

import org.jspecify.annotations.NullMarked;
