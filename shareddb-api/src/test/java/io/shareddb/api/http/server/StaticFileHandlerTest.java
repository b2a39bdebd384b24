package io.shareddb.api.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.http.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StaticFileHandlerTest {
    private static final String SCRIPT = "export const rows = 1;\n".repeat(100);

    @TempDir
    Path classes;

    private final HttpClient client = HttpClient.newHttpClient();
    private URLClassLoader loader;
    private HttpServer server;

    @BeforeEach
    void start() throws Exception {
        Path folder = Files.createDirectories(classes.resolve("META-INF/resources/shareddb-ui/js"));
        Files.writeString(folder.resolve("app.js"), SCRIPT);
        Files.writeString(folder.resolveSibling("index.html"), "<title>Shared DB</title>");
        Files.writeString(classes.resolve("secret.js"), "secret");
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, null);
        server = HttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), new StaticFileHandler(loader));
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        loader.close();
    }

    @Test
    void fileIsCompressedAndRevalidatedByEtag() throws Exception {
        HttpResponse<byte[]> first = get("/js/app.js", "Accept-Encoding", "gzip, deflate");
        assertThat(first.headers().firstValue("Content-Type")).contains("text/javascript; charset=utf-8");
        assertThat(first.body()).hasSizeLessThan(SCRIPT.length() / 10);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(first.body()))).hasContent(SCRIPT);

        String tag = first.headers().firstValue("ETag").orElseThrow();
        HttpResponse<byte[]> second = get("/js/app.js", "If-None-Match", tag);
        assertThat(second.statusCode()).isEqualTo(304);
        assertThat(second.body()).isEmpty();
        assertThat(get("/js/app.js", "If-None-Match", "W/\"older\"").statusCode())
                .isEqualTo(200);
    }

    @Test
    void clientsWithoutCompressionGetPlainText() throws Exception {
        HttpResponse<byte[]> page = get("/", "Accept", "*/*");
        assertThat(new String(page.body(), StandardCharsets.UTF_8)).isEqualTo("<title>Shared DB</title>");
        assertThat(page.headers().firstValue("Content-Encoding")).isEmpty();
    }

    @Test
    void contentSecurityPolicyForbidsInlineAndThirdPartyContent() throws Exception {
        assertThat(get("/", "Accept", "*/*").headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy)
                        .startsWith("default-src 'none'; script-src 'self'; style-src 'self'")
                        .doesNotContain("unsafe"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/js",
                "/js/",
                "/js/none.js",
                "/../../../secret.js",
                "/%2e%2e/%2e%2e/%2e%2e/secret.js",
                "//secret.js"
            })
    void invalidPathIsNotFound(String path) throws Exception {
        assertThat(get(path, "Accept", "*/*").statusCode()).isEqualTo(404);
    }

    private HttpResponse<byte[]> get(String path, String header, String value)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://localhost:" + server.address().getPort() + path);
        return client.send(
                HttpRequest.newBuilder(uri).header(header, value).build(), HttpResponse.BodyHandlers.ofByteArray());
    }
}
