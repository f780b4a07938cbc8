/**
 * The {@code overlay-node demo} command: runs a swarm and a Linux VXLAN device on one machine, and verifies
 * connectivity with real programs.
 */
@NullMarked
package io.dunlin.cli.demo;

import org.jspecify.annotations.NullMarked;
