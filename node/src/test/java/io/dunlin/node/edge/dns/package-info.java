@NullMarked
package io.dunlin.node.edge.dns;

import org.jspecify.annotations.NullMarked;
