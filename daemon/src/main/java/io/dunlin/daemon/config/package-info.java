/** Parses the node's configuration file strictly, and validates all of it before anything on the host is changed. */
@NullMarked
package io.dunlin.daemon.config;

import org.jspecify.annotations.NullMarked;
