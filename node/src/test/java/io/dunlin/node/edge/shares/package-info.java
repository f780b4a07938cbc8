@NullMarked
package io.dunlin.node.edge.shares;

import org.jspecify.annotations.NullMarked;
