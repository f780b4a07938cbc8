@NullMarked
package io.dunlin.cluster.identity;

import org.jspecify.annotations.NullMarked;
