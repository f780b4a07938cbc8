@NullMarked
package io.dunlin.node.state.peers;

import org.jspecify.annotations.NullMarked;
