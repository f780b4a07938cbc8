/** The thread that runs a member in production: a selector, a task queue and timers. It knows nothing of the protocol. */
@NullMarked
package io.dunlin.gossip.loop;

import org.jspecify.annotations.NullMarked;
