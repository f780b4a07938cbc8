/** The messages of the table replication protocol and their wire format. This package uses no clocks or sockets. */
@NullMarked
package io.dunlin.gossip.table;

import org.jspecify.annotations.NullMarked;
