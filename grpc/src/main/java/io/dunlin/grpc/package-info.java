/** gRPC servers and channels on an overlay. Start with {@link io.dunlin.grpc.OverlayGrpc}. */
@NullMarked
package io.dunlin.grpc;

import org.jspecify.annotations.NullMarked;
