/**
 * The Docker network and IPAM driver, served by a running node. The Docker daemon calls it over a Unix socket.
 * {@link io.dunlin.docker.PluginServer} receives each request and dispatches it to
 * {@link io.dunlin.docker.NetworkDriver} or {@link io.dunlin.docker.IpamDriver}. Both operate on
 * {@link io.dunlin.docker.DockerNetworks}, and the container attachments are persisted to disk.
 */
@NullMarked
package io.dunlin.docker;

import org.jspecify.annotations.NullMarked;
