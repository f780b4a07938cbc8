@NullMarked
package io.dunlin.gossip.links;

import org.jspecify.annotations.NullMarked;
