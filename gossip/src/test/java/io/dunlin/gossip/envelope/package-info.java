@NullMarked
package io.dunlin.gossip.envelope;

import org.jspecify.annotations.NullMarked;
