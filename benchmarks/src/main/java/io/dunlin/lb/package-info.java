/**
 * Benchmarks of the flow table and the load balancer. They are in the same package as those classes, because they need
 * package-private access.
 */
@NullMarked
package io.dunlin.lb;

import org.jspecify.annotations.NullMarked;
