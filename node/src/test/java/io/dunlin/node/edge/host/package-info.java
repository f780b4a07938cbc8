@NullMarked
package io.dunlin.node.edge.host;

import org.jspecify.annotations.NullMarked;
