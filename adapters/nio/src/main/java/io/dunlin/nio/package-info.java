/** The providers of NIO channels on an overlay network, and the rules by which the channels also reach the host's network. */
@NullMarked
package io.dunlin.nio;

import org.jspecify.annotations.NullMarked;
