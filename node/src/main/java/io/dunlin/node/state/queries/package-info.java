/** Queries that one node sends to another, for diagnostics. */
@NullMarked
package io.dunlin.node.state.queries;

import org.jspecify.annotations.NullMarked;
