/**
 * Records who calls whom (docs/adr/0069). Each worker's {@code FlowRecorder} writes to the node's {@code RecentFlows},
 * and {@code FlowQueries} collects the tables of other nodes.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.flows;

import org.jspecify.annotations.NullMarked;
