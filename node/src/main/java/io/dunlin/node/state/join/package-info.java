/** What a starting program asks of the cluster's state, to decide which peers it waits for. */
@NullMarked
package io.dunlin.node.state.join;

import org.jspecify.annotations.NullMarked;
