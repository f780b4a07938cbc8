/** The endpoints {@code /swarm} and {@code /nodes}. */
@NullMarked
package io.dunlin.engine.nodes;

import org.jspecify.annotations.NullMarked;
