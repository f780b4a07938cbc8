@NullMarked
package io.dunlin.tcp.fragments;

import org.jspecify.annotations.NullMarked;
