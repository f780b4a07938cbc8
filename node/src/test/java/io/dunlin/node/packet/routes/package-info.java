@NullMarked
package io.dunlin.node.packet.routes;

import org.jspecify.annotations.NullMarked;
