package io.shareddb.api.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.http.CrossSiteCheck;
import io.shareddb.api.http.HttpServer;
import io.undertow.util.Headers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceCheckTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, /v1/cluster, 200",
        "127.0.0.2, /v1/cluster, 200",
        "::1, /v1/cluster, 200",
        "192.0.2.1, /v1/cluster, 403",
        "192.0.2.1, /, 403",
        "192.0.2.1, /readyz/more, 403",
        "192.0.2.1, /readyz/, 403",
        "2001:db8::1, /v1/cluster, 403",
        "192.0.2.1, /readyz, 200",
        "192.0.2.1, /readyz?verbose, 200",
        "127.0.0.1, /readyz, 200",
    })
    void nonPublicPathsAdmitOnlyLocalClients(String client, String path, int status) throws Exception {
        InetSocketAddress source = new InetSocketAddress(client, 4711);
        SourceCheck guard = new SourceCheck(
                exchange -> exchange.endExchange(),
                Set.of("/readyz"),
                other -> false,
                true,
                new CrossSiteCheck(() -> "db1"));
        InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (HttpServer server =
                HttpServer.start(bind, exchange -> guard.handleRequest(exchange.setSourceAddress(source)))) {
            URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
            HttpResponse<String> response = HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());

            assertThat(response.statusCode()).isEqualTo(status);
            if (status == 403) {
                assertThat(response.body()).contains("urn:shareddb:forbidden", "ALLOWED_CLIENTS");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "text/html,*/* | 192.0.2.1 | 307 | ''",
                "application/json | 192.0.2.1 | 403 | ADMIN_TLS=off",
                "text/html,*/* | 192.0.2.2 | 403 | <h1>"
            })
    void remoteClientsMustUseTls(String accept, String client, int status, String text) throws Exception {
        InetSocketAddress source = new InetSocketAddress(client, 4711);
        SourceCheck guard = new SourceCheck(
                exchange -> exchange.endExchange(),
                Set.of(),
                other -> other.getHostAddress().equals("192.0.2.1"),
                true,
                new CrossSiteCheck(() -> "db1"));
        InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (HttpServer server =
                HttpServer.start(bind, exchange -> guard.handleRequest(exchange.setSourceAddress(source)))) {
            String urlWithoutScheme = "://127.0.0.1:" + server.address().getPort() + "/v1/cluster?a=b";
            HttpResponse<String> response = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http" + urlWithoutScheme))
                                    .header("Accept", accept)
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());

            assertThat(response.statusCode()).isEqualTo(status);
            assertThat(response.body()).contains(text);
            assertThat(response.headers().firstValue("Location"))
                    .isEqualTo(Optional.of("https" + urlWithoutScheme).filter(url -> status == 307));
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # client,  scheme, method, host,       origin,               Sec-Fetch-Site, status
            192.0.2.1, https,  POST,   db.example, https://db.example,   same-origin,    200
            192.0.2.1, http,   POST,   db.example, http://db.example,    same-origin,    200
            192.0.2.1, https,  POST,   db.example, https://evil.example, same-origin,    403
            192.0.2.1, https,  POST,   db.example, https://db.example,   cross-site,     403
            192.0.2.1, https,  GET,    db.example, https://db.example,   cross-site,     200
            127.0.0.1, http,   GET,    evil@db1,   http://evil@db1,      same-origin,    400
            """)
    void allowedClientIsCheckedForCrossSiteNavigation(
            String client, String scheme, String method, String host, String origin, String site, int status)
            throws Exception {
        SourceCheck guard = new SourceCheck(
                exchange -> exchange.endExchange(),
                Set.of(),
                other -> true,
                scheme.equals("https"),
                new CrossSiteCheck(() -> "db1"));
        try (HttpServer server =
                HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), exchange -> {
                    exchange.getRequestHeaders().put(Headers.HOST, host);
                    exchange.setRequestScheme(scheme).setSourceAddress(new InetSocketAddress(client, 4711));
                    guard.handleRequest(exchange);
                })) {
            URI uri = URI.create("http://127.0.0.1:" + server.address().getPort());
            HttpRequest request = HttpRequest.newBuilder(uri)
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .headers("Origin", origin, "Sec-Fetch-Site", site)
                    .headers("Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "document")
                    .build();
            var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());

            assertThat(response.statusCode()).isEqualTo(status);
        }
    }
}
