@NullMarked
package io.dunlin.node.nat.probes;

import org.jspecify.annotations.NullMarked;
