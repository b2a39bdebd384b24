package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/** What a handler answers. Immutable. */
public sealed interface Response {
    /** A body that is there already. */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares or keeps it
    record Whole(int status, String mediaType, byte[] body, Map<String, String> headers) implements Response {
        public Whole {
            headers = Map.copyOf(headers);
        }

        /** The same with another header. */
        public Whole with(String name, String value) {
            Map<String, String> all = new java.util.HashMap<>(headers);
            all.put(name, value);
            return new Whole(status, mediaType, body, all);
        }
    }

    /** A body that is made while it is sent, to clients of this node alone; 200, or 206 with a Content-Range. */
    record Streamed(String mediaType, Map<String, String> headers, Body body) implements Response {
        public Streamed {
            headers = Map.copyOf(headers);
        }
    }

    /** An exchange that goes on without a thread, such as a stream of events, with clients of this node alone. */
    record Detached(HttpHandler handler) implements Response {}

    /** Writes a body, on a thread that may block. */
    @FunctionalInterface
    interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    /** 200 with {@code value} as JSON. */
    static Whole json(Object value) {
        return json(200, value);
    }

    static Whole json(int status, Object value) {
        return new Whole(status, "application/json", JsonBytes.of(value), Map.of());
    }

    /** Returns the response that another node sent. */
    static Whole of(ForwardedResponse forwarded) {
        return new Whole(forwarded.status(), forwarded.mediaType(), forwarded.body(), forwarded.headers());
    }

    /** Returns the result of a dry run that found no obstacle. {@code effect} is a sentence. */
    static Whole preview(String effect) {
        return json(new Preview.Builder().ok(effect).build());
    }

    /** 204. */
    static Whole nothing() {
        return new Whole(204, "", new byte[0], Map.of());
    }
}
