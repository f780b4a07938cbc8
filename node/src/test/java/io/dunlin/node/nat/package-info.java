@NullMarked
package io.dunlin.node.nat;

import org.jspecify.annotations.NullMarked;
