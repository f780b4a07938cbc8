@NullMarked
package io.dunlin.cli.containers;

import org.jspecify.annotations.NullMarked;
