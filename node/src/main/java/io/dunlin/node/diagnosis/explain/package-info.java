/** Finds out why a connection fails. Start with {@link io.dunlin.node.diagnosis.explain.Explainer}. */
@NullMarked
package io.dunlin.node.diagnosis.explain;

import org.jspecify.annotations.NullMarked;
