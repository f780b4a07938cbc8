@NullMarked
package io.dunlin.node.packet.bulk;

import org.jspecify.annotations.NullMarked;
