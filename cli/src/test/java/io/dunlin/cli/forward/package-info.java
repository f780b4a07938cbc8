@NullMarked
package io.dunlin.cli.forward;

import org.jspecify.annotations.NullMarked;
