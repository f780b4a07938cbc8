/**
 * Makes the overlay's names resolve in Docker's containers, whichever servers Docker's embedded resolver forwards to.
 * {@link io.dunlin.docker.dns.ContainerDns} describes the flow.
 */
@NullMarked
package io.dunlin.docker.dns;

import org.jspecify.annotations.NullMarked;
