/** Parsers for the values of task options, in the syntax of Docker's command line. */
@NullMarked
package io.dunlin.swarm.spec;

import org.jspecify.annotations.NullMarked;
