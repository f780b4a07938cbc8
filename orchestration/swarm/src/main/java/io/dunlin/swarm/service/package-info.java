/**
 * The values that describe a service inside the library, in addition to the exported ones. They know nothing about how
 * a service is stored.
 */
@NullMarked
package io.dunlin.swarm.service;

import org.jspecify.annotations.NullMarked;
