@NullMarked
package io.dunlin.node.transit;

import org.jspecify.annotations.NullMarked;
