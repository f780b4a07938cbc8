/**
 * Test support for overlay networks: a simulated underlay, packet builders that are independent of the production code,
 * and network namespaces.
 */
@NullMarked
package io.dunlin.testkit;

import org.jspecify.annotations.NullMarked;
