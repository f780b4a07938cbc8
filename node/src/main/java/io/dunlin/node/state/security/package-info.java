/** Decides which nodes may run without a key and which networks may send clear text, and follows the key file. */
@NullMarked
package io.dunlin.node.state.security;

import org.jspecify.annotations.NullMarked;
