@NullMarked
package io.dunlin.gossip.links.protocol;

import org.jspecify.annotations.NullMarked;
