@NullMarked
package io.dunlin.gossip.forwarding;

import org.jspecify.annotations.NullMarked;
