/**
 * A DNS server that serves an overlay network's names over kernel sockets. It is intended for clients that have no
 * endpoint in the network, and for tests with third-party programs.
 */
@NullMarked
package io.dunlin.lb.dns.server;

import org.jspecify.annotations.NullMarked;
