@NullMarked
package io.dunlin.gossip.loop;

import org.jspecify.annotations.NullMarked;
