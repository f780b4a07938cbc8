/** The reassembly of IP fragments, which the socket stacks and a node's egress gateways both need. Not public API. */
@NullMarked
package io.dunlin.tcp.fragments;

import org.jspecify.annotations.NullMarked;
