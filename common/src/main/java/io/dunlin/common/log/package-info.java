/** Logging for gossip members and overlay nodes. Text received from other machines is sanitized before it is logged. */
@NullMarked
package io.dunlin.common.log;

import org.jspecify.annotations.NullMarked;
