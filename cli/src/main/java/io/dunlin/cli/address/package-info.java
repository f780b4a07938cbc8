/** Network addresses as people type them, in flags, files and requests. */
@NullMarked
package io.dunlin.cli.address;

import org.jspecify.annotations.NullMarked;
