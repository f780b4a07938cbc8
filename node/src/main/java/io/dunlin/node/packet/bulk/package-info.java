/**
 * Bulk links: kernel TCP connections that carry large ESP packets where the host does not coalesce UDP. Start with
 * {@link io.dunlin.node.packet.bulk.BulkLinks}. Sending and receiving packets does not allocate.
 */
@NullMarked
package io.dunlin.node.packet.bulk;

import org.jspecify.annotations.NullMarked;
