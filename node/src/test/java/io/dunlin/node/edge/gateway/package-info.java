@NullMarked
package io.dunlin.node.edge.gateway;

import org.jspecify.annotations.NullMarked;
