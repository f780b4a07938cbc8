/** Runs the application's listeners and completes its futures, so that the protocol never waits for its code. */
@NullMarked
package io.dunlin.gossip.callbacks;

import org.jspecify.annotations.NullMarked;
