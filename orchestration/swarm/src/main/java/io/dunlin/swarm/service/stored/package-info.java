/**
 * Converts services to and from their stored form, a map of strings. No other package of this module uses that map.
 *
 * <p>Managers of different versions compare the stored text, and any change to a task specification's text replaces its
 * tasks. A codec therefore starts from the stored entry and replaces only its own keys, so that the keys of later
 * versions survive.
 */
@NullMarked
package io.dunlin.swarm.service.stored;

import org.jspecify.annotations.NullMarked;
