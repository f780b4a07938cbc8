/** The packet path: the stages that packets pass through, the workers that run them, and the tables that they read. */
@NullMarked
package io.dunlin.node.packet;

import org.jspecify.annotations.NullMarked;
