@NullMarked
package io.dunlin.node.packet.path;

import org.jspecify.annotations.NullMarked;
