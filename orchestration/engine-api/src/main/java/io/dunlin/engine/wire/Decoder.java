package io.dunlin.engine.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DefaultHeaders.NameValidator;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.util.List;

/** One of Netty's HTTP decoders, with limits, which is called directly instead of by a pipeline. */
final class Decoder {
    /** Docker's limit on the start line. Dockerode repeats the data of a secret or config in the query. */
    static final int MAX_LINE_BYTES = 1 << 20;

    /** The limit on all headers together. Registry logins go there. */
    static final int MAX_HEAD_BYTES = 64 * 1024;

    /** A header takes far more memory than its few bytes on the wire, so their number is limited too. */
    static final int MAX_HEADERS = 200;

    private final Steps steps;
    private final ChannelHandlerContext context;
    private final HeaderCount headers;

    /** Makes the protected methods of a decoder callable. */
    private interface Steps extends ChannelHandler {
        void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) throws Exception;

        void decodeLast(ChannelHandlerContext context, ByteBuf input, List<Object> output) throws Exception;
    }

    private Decoder(Steps steps, HeaderCount headers) {
        this.steps = steps;
        this.headers = headers;
        this.context = new EmbeddedChannel(steps).pipeline().context(steps);
    }

    static Decoder ofRequests() {
        var headers = new HeaderCount();
        return new Decoder(new Requests(config(headers)), headers);
    }

    static Decoder ofResponses(String method) {
        var headers = new HeaderCount();
        return new Decoder(new Responses(config(headers), method.equals("HEAD")), headers);
    }

    private static HttpDecoderConfig config(HeaderCount headers) {
        var factory = DefaultHttpHeadersFactory.headersFactory().withNameValidator(headers);
        return new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_LINE_BYTES)
                .setMaxHeaderSize(MAX_HEAD_BYTES)
                .setMaxChunkSize(Integer.MAX_VALUE)
                .setHeadersFactory(factory)
                .setTrailersFactory(factory);
    }

    /** Decodes at most one head or one part of a body. */
    void step(ByteBuf input, List<Object> output) throws MalformedMessageException {
        try {
            steps.decode(context, input, output);
        } catch (Exception e) {
            throw new MalformedMessageException(e);
        }
        if (!output.isEmpty()) {
            headers.count = 0;
        }
    }

    /** Tells the decoder that the stream has ended. */
    void finish(ByteBuf input, List<Object> output) throws MalformedMessageException {
        try {
            steps.decodeLast(context, input, output);
        } catch (Exception e) {
            throw new MalformedMessageException(e);
        }
    }

    private static final class HeaderCount implements NameValidator<CharSequence> {
        private int count;

        @Override
        public void validateName(CharSequence name) {
            if (++count > MAX_HEADERS) {
                throw new TooLongHttpHeaderException();
            }
            DefaultHttpHeadersFactory.headersFactory().getNameValidator().validateName(name);
        }
    }

    private static final class Requests extends HttpRequestDecoder implements Steps {
        Requests(HttpDecoderConfig config) {
            super(config);
        }

        @Override
        public void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) throws Exception {
            super.decode(context, input, output);
        }

        @Override
        public void decodeLast(ChannelHandlerContext context, ByteBuf input, List<Object> output) throws Exception {
            super.decodeLast(context, input, output);
        }
    }

    private static final class Responses extends HttpResponseDecoder implements Steps {
        private final boolean isToHead;

        Responses(HttpDecoderConfig config, boolean isToHead) {
            super(config);
            this.isToHead = isToHead;
        }

        @Override
        protected boolean isContentAlwaysEmpty(HttpMessage message) {
            return isToHead || super.isContentAlwaysEmpty(message);
        }

        @Override
        public void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) throws Exception {
            super.decode(context, input, output);
        }

        @Override
        public void decodeLast(ChannelHandlerContext context, ByteBuf input, List<Object> output) throws Exception {
            super.decodeLast(context, input, output);
        }
    }
}
