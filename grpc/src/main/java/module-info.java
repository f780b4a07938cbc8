/** Runs gRPC on an overlay. Start with {@link io.dunlin.grpc.OverlayGrpc}. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // gRPC has only automatic modules.
module io.dunlin.grpc {
    requires io.dunlin.netty;
    requires transitive io.dunlin.overlay;
    requires transitive io.grpc;
    requires transitive io.grpc.netty;
    requires static transitive org.jspecify;

    exports io.dunlin.grpc;

    provides io.grpc.LoadBalancerProvider with
            io.dunlin.grpc.balancing.MemberBalancerProvider;
    provides io.grpc.NameResolverProvider with
            io.dunlin.grpc.balancing.MemberResolverProvider;
}
