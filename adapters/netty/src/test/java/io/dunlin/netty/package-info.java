/** Runs Netty's own codecs on this package's channels, and checks the contract of Netty channels. */
@NullMarked
package io.dunlin.netty;

import org.jspecify.annotations.NullMarked;
