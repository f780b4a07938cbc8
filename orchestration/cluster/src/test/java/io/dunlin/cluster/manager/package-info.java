@NullMarked
package io.dunlin.cluster.manager;

import org.jspecify.annotations.NullMarked;
