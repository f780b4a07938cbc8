/** Serves {@code /services}, except for logs. */
@NullMarked
package io.dunlin.engine.services;

import org.jspecify.annotations.NullMarked;
