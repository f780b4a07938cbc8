@NullMarked
package io.dunlin.node.packet.workers;

import org.jspecify.annotations.NullMarked;
