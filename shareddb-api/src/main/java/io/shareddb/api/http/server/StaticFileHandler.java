package io.shareddb.api.http.server;

import io.shareddb.api.http.JsonResponses;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.io.Sha256;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.ETag;
import io.undertow.util.ETagUtils;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Serves the static files of the web UI from the class path. Each file is read and compressed once. Thread-safe. */
final class StaticFileHandler implements HttpHandler {
    private static final String FOLDER = "META-INF/resources/shareddb-ui";
    /** Matches valid file paths. No segment may start with a dot, which prevents path traversal. */
    private static final Pattern FILE_PATH = Pattern.compile("(?:/\\w[\\w.-]*)*/\\w[\\w.-]*\\.(\\w+)");

    private static final Map<String, String> MEDIA_TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");
    /** Forbids inline and third-party content, so that database text that is injected into a page cannot do harm. */
    private static final Map<HttpString, String> SECURITY_HEADERS = Map.of(
            new HttpString("Content-Security-Policy"),
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            new HttpString("X-Content-Type-Options"),
            "nosniff",
            new HttpString("Referrer-Policy"),
            "no-referrer");

    private final ClassLoader loader;
    private final Map<String, StaticFile> files = new ConcurrentHashMap<>();

    StaticFileHandler(ClassLoader loader) {
        this.loader = loader;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        HttpString method = exchange.getRequestMethod();
        if (!method.equals(Methods.GET) && !method.equals(Methods.HEAD)) {
            throw new ProblemException(Problem.methodNotAllowed(method.toString(), exchange.getRequestPath()));
        }
        if (exchange.isInIoThread()) {
            exchange.dispatch(this); // The first request for a file reads it, which blocks.
            return;
        }
        StaticFile file = load(exchange.getRequestPath());
        if (file == null) {
            JsonResponses.sendProblem(exchange, Problem.notFound(exchange.getRequestPath()));
            return;
        }
        SECURITY_HEADERS.forEach(exchange.getResponseHeaders()::put);
        send(exchange, file);
    }

    private @Nullable StaticFile load(String requestPath) throws IOException {
        String path = requestPath.equals("/") ? "/index.html" : requestPath;
        StaticFile cached = files.get(path);
        Matcher matcher = FILE_PATH.matcher(path);
        if (cached != null || !matcher.matches()) {
            return cached;
        }
        String mediaType = MEDIA_TYPES.get(matcher.group(1));
        if (mediaType == null) {
            return null;
        }
        try (InputStream in = loader.getResourceAsStream(FOLDER + path)) {
            if (in == null) {
                return null;
            }
            StaticFile file = StaticFile.of(mediaType, in.readAllBytes());
            files.put(path, file);
            return file;
        }
    }

    /** Sends the file with headers that make browsers cache it and revalidate it on each use. */
    private static void send(HttpServerExchange exchange, StaticFile file) {
        ETag tag = new ETag(true, file.etag());
        exchange.getResponseHeaders()
                .put(Headers.CACHE_CONTROL, "no-cache")
                .put(Headers.ETAG, tag.toString())
                .put(Headers.VARY, Headers.ACCEPT_ENCODING_STRING);
        if (!ETagUtils.handleIfNoneMatch(exchange, tag, true)) {
            exchange.setStatusCode(304);
            exchange.endExchange();
            return;
        }
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, file.mediaType());
        String acceptEncoding = exchange.getRequestHeaders().getFirst(Headers.ACCEPT_ENCODING);
        if (acceptEncoding != null && acceptEncoding.contains("gzip")) {
            exchange.getResponseHeaders().put(Headers.CONTENT_ENCODING, "gzip");
            exchange.getResponseSender().send(ByteBuffer.wrap(file.gzip()));
        } else {
            exchange.getResponseSender().send(ByteBuffer.wrap(file.plain()));
        }
    }

    /**
     * A static file of the web UI, ready to be sent. Immutable.
     *
     * @param plain the uncompressed content
     * @param gzip the compressed content
     * @param etag the entity tag, which is a hash of the content
     */
    @SuppressWarnings("ArrayRecordComponent") // The arrays are never compared or modified.
    private record StaticFile(String mediaType, byte[] plain, byte[] gzip, String etag) {
        private static final int TAG_BYTES = 12;

        static StaticFile of(String mediaType, byte[] content) throws IOException {
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
                gzip.write(content);
            }
            return new StaticFile(mediaType, content, compressed.toByteArray(), etag(content));
        }

        private static String etag(byte[] content) {
            return Sha256.hex(content).substring(0, 2 * TAG_BYTES);
        }
    }
}
