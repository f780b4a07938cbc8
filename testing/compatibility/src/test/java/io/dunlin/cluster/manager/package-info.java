/** Tests stored files that only the package-private classes of a swarm worker can read. */
@NullMarked
package io.dunlin.cluster.manager;

import org.jspecify.annotations.NullMarked;
