@NullMarked
package io.dunlin.node.state.multicast;

import org.jspecify.annotations.NullMarked;
