/**
 * The Docker network and IPAM driver, served by a running node. The Docker daemon calls it over a Unix socket.
 * {@code PluginServer} receives each request and dispatches it to
 * {@code NetworkDriver} or {@code IpamDriver}. Both operate on
 * {@code DockerNetworks}, and the container attachments are persisted to disk.
 */
@NullMarked
package io.dunlin.docker;

import org.jspecify.annotations.NullMarked;
