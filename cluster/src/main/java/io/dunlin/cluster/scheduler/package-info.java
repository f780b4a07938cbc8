/** Which node runs which task of a service. Pure decisions: the same nodes, services and tasks give the same plan. */
@NullMarked
package io.dunlin.cluster.scheduler;

import org.jspecify.annotations.NullMarked;
