@NullMarked
package io.dunlin.cluster.link;

import org.jspecify.annotations.NullMarked;
