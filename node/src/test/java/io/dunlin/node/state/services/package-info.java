@NullMarked
package io.dunlin.node.state.services;

import org.jspecify.annotations.NullMarked;
