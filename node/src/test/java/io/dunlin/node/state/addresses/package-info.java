@NullMarked
package io.dunlin.node.state.addresses;

import org.jspecify.annotations.NullMarked;
