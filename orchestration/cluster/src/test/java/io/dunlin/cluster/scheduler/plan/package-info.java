@NullMarked
package io.dunlin.cluster.scheduler.plan;

import org.jspecify.annotations.NullMarked;
