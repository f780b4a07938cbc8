@NullMarked
package io.dunlin.runners.containers.logs;

import org.jspecify.annotations.NullMarked;
