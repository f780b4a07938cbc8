/**
 * A socket-based DNS server for a network's names, for clients that have no endpoint in the network and for tests with
 * third-party programs.
 */
@NullMarked
package io.dunlin.lb.dns.server;

import org.jspecify.annotations.NullMarked;
