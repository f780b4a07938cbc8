/**
 * Load balancing of services in the data path. {@link io.dunlin.lb.ServiceTable} is the immutable snapshot of services
 * and their backends that both the data path and DNS read.
 */
@NullMarked
package io.dunlin.lb;

import org.jspecify.annotations.NullMarked;
