@NullMarked
package io.dunlin.gossip.routing;

import org.jspecify.annotations.NullMarked;
