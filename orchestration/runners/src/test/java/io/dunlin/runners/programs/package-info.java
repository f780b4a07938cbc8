@NullMarked
package io.dunlin.runners.programs;

import org.jspecify.annotations.NullMarked;
