@NullMarked
package io.dunlin.daemon.web;

import org.jspecify.annotations.NullMarked;
