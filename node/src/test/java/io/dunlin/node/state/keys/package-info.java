@NullMarked
package io.dunlin.node.state.keys;

import org.jspecify.annotations.NullMarked;
