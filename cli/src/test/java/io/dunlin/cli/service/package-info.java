/** Tests of the client-side logic of the service commands. */
@NullMarked
package io.dunlin.cli.service;

import org.jspecify.annotations.NullMarked;
