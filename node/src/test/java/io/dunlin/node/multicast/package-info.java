@NullMarked
package io.dunlin.node.multicast;

import org.jspecify.annotations.NullMarked;
