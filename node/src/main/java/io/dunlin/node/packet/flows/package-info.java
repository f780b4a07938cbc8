/**
 * Records who calls whom (docs/adr/0069). Each worker's {@code FlowRecorder} writes to the node's {@code RecentFlows},
 * and {@code FlowQueries} collects the tables of other nodes.
 */
@NullMarked
package io.dunlin.node.packet.flows;

import org.jspecify.annotations.NullMarked;
