@NullMarked
package io.dunlin.runners.output;

import org.jspecify.annotations.NullMarked;
