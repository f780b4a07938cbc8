/**
 * Benchmarks of the flow table and the balancer. They share the package of those classes, because they need package-
 * private access.
 */
@NullMarked
package io.dunlin.lb;

import org.jspecify.annotations.NullMarked;
