@NullMarked
package io.dunlin.runners.containers;

import org.jspecify.annotations.NullMarked;
