/** The bytes of messages and metadata, and the keys that encrypt gossip. */
@NullMarked
package io.dunlin.gossip.wire;

import org.jspecify.annotations.NullMarked;
