@NullMarked
package io.dunlin.tcp;

import org.jspecify.annotations.NullMarked;
