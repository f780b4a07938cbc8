@NullMarked
package io.dunlin.cluster.scheduler;

import org.jspecify.annotations.NullMarked;
