/**
 * The client-side logic of the {@code service} commands: reading their arguments, environment files and registry
 * credentials, and following a service until it has converged.
 */
@NullMarked
package io.dunlin.cli.service;

import org.jspecify.annotations.NullMarked;
