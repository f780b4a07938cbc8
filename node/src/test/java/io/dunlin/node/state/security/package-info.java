@NullMarked
package io.dunlin.node.state.security;

import org.jspecify.annotations.NullMarked;
