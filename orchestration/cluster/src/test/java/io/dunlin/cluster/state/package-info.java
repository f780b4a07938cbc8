@NullMarked
package io.dunlin.cluster.state;

import org.jspecify.annotations.NullMarked;
