package io.shareddb.api.http;

import io.shareddb.engine.admin.Problem;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Shows a {@link Problem} as a web page, so that a person in a browser never sees raw JSON. Stateless. */
public final class ProblemPage {
    static final String MEDIA_TYPE = "text/html; charset=utf-8";

    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String PAGE = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>%1$s - Shared DB</title>
            <body style="font: 1rem/1.5 system-ui, sans-serif; max-width: 40rem; margin: 4rem auto; padding: 0 1rem">
            <h1>%1$s</h1>
            <p>%2$s</p>
            <p>%3$s</p>
            <p><a href="/">Shared DB</a></p>
            """;

    private ProblemPage() {}

    /** Returns whether the request comes from a browser that will display the response, rather than from a script. */
    public static boolean prefersHtml(HttpServerExchange exchange) {
        String accepted = exchange.getRequestHeaders().getFirst(Headers.ACCEPT);
        return exchange.getRequestMethod().equals(Methods.GET) && accepted != null && accepted.startsWith("text/html");
    }

    static byte[] of(Problem problem) {
        return page(problem.title(), problem.detail(), problem.remedy());
    }

    /** Sends a page in the same layout, for a response that is not a problem, and completes the exchange. */
    public static void send(HttpServerExchange exchange, int status, String title, String text) {
        JsonResponses.send(exchange, status, MEDIA_TYPE, page(title, text, null));
    }

    private static byte[] page(String title, String text, @Nullable String advice) {
        return PAGE.formatted(escape(title), escape(text), escape(advice)).getBytes(StandardCharsets.UTF_8);
    }

    private static String escape(@Nullable String text) {
        return text == null
                ? ""
                : text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
