/**
 * Makes overlay DNS names resolvable in Docker containers, regardless of which upstream servers Docker's embedded
 * resolver uses. {@link io.dunlin.docker.dns.ContainerDns} describes the flow.
 */
@NullMarked
package io.dunlin.docker.dns;

import org.jspecify.annotations.NullMarked;
