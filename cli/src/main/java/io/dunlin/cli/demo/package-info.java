/**
 * The {@code overlay-node demo} command. It runs a swarm and a Linux VXLAN peer on one machine, and verifies
 * connectivity with standard tools such as ping and curl.
 */
@NullMarked
package io.dunlin.cli.demo;

import org.jspecify.annotations.NullMarked;
