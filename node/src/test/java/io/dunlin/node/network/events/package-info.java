@NullMarked
package io.dunlin.node.network.events;

import org.jspecify.annotations.NullMarked;
