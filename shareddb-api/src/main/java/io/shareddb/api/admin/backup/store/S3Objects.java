package io.shareddb.api.admin.backup.store;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.shareddb.engine.snapshot.FilesWriter;
import io.shareddb.log.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A bucket of S3 or a compatible server, with path-style addressing. Thread-safe.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/">Amazon S3 API Reference</a>
 */
public final class S3Objects implements ObjectStore {
    private static final int MIN_PART_BYTES = 5 << 20;
    private static final int MAX_PARTS = 10_000;
    private static final int MAX_ERROR_BYTES = 4 << 10;
    private static final Pattern ERROR_TEXT = Pattern.compile("<(?:Code|Message)>([^<]*)<");

    /** Limits an upload, which holds two copies of a part in memory, to a quarter of the heap. */
    private static final long MAX_PART_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private final Bucket bucket;
    private final Client client;

    /**
     * The location and credentials of a bucket.
     *
     * @param prefix the prefix of all keys; either empty or with a trailing slash
     * @param endpoint the server's URL, with a trailing slash
     */
    public record Bucket(
            String name, String prefix, String endpoint, String region, String accessKey, String secretKey) {
        @Override
        public String toString() {
            return "s3://" + name + "/" + prefix;
        }
    }

    /** Creates a store. No connection is opened until the first request. */
    public S3Objects(Bucket bucket) {
        this.bucket = bucket;
        this.client = Client.s3()
                .region(bucket.region())
                .accessKey(bucket.accessKey())
                .secretKey(bucket.secretKey())
                .baseUrlFactory((service, region) -> bucket.endpoint())
                .connectTimeout(3, TimeUnit.SECONDS)
                .readTimeout(30, TimeUnit.SECONDS)
                .retryMaxAttempts(3)
                .build();
    }

    @Override
    public String name() {
        return bucket.toString();
    }

    @Override
    public void list(String folder, String prefix, Visitor visitor) throws IOException {
        int start = (bucket.prefix() + folder).length();
        String token = "";
        do {
            Request request = client.path(bucket.name())
                    .query("list-type", "2")
                    .query("delimiter", "/")
                    .query("prefix", bucket.prefix() + folder + prefix)
                    .readTimeout(5, TimeUnit.SECONDS)
                    .retryMaxAttempts(1);
            XmlElement page = parse(send(token.isEmpty() ? request : request.query("continuation-token", token)));
            for (XmlElement child : page.childrenWithName("CommonPrefixes")) {
                visitor.visit(new Entry(childText(child, "Prefix").substring(start), 0, ""));
            }
            for (XmlElement object : page.childrenWithName("Contents")) {
                visitor.visit(new Entry(
                        childText(object, "Key").substring(start),
                        Long.parseLong(childText(object, "Size")),
                        childText(object, "ETag") + childText(object, "LastModified")));
            }
            token = childText(page, "NextContinuationToken");
        } while (!token.isEmpty());
    }

    private XmlElement parse(Response response) throws IOException {
        return call(() -> XmlElement.parse(response.contentUtf8()));
    }

    private static String childText(XmlElement parent, String child) {
        return parent.childrenWithName(child).stream()
                .map(element -> element.content())
                .findFirst()
                .orElse("");
    }

    @Override
    public InputStream open(String key, long offset) throws IOException {
        return open(key, offset == 0 ? object(key) : object(key).header("Range", "bytes=" + offset + "-"));
    }

    /** Returns a stream that fails if the response ends early, which the JDK's client would report as a normal end. */
    private InputStream open(String key, Request request) throws IOException {
        ResponseInputStream body = call(request::responseInputStream);
        if (body.statusCode() >= 300) {
            try (body) {
                throw failure(key, body.statusCode(), body.readNBytes(MAX_ERROR_BYTES));
            }
        }
        return new BulkInputStream() {
            private long remaining =
                    body.header("Content-Length").map(Long::parseLong).orElse(0L);

            @Override
            protected int readBulk(byte[] buffer, int offset, int length) throws IOException {
                int count = body.read(buffer, offset, length);
                if (count < 0 && remaining > 0) {
                    throw new IOException(name() + key + ": the connection ended early");
                }
                remaining -= count;
                return count;
            }

            @Override
            public void close() throws IOException {
                body.close();
            }
        };
    }

    @Override
    public byte[] read(String key, long offset, int maxBytes) throws IOException {
        String range = "bytes=" + offset + "-" + (offset + maxBytes - 1);
        try (InputStream in = open(key, object(key).header("Range", range))) {
            return in.readNBytes(maxBytes);
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        var unused = send(object(key).method(HttpMethod.PUT).requestBody(content));
    }

    @Override
    public void putIfAbsent(String key, byte[] content) throws IOException {
        Response response = call(
                object(key).method(HttpMethod.PUT).header("If-None-Match", "*").requestBody(content)::response);
        if (response.statusCode() == 501) { // The server has no conditional writes.
            put(key, content);
        } else if (response.statusCode() >= 300 && response.statusCode() != 412) {
            throw failure(key, response.statusCode(), response.content());
        }
    }

    /** The journal holds the upload's ID and then the ETag of each part, one per line. */
    @Override
    public void upload(String key, Path file, Path journal, FilesWriter.Progress progress) throws IOException {
        long bytes = Files.size(file);
        long partBytes = Math.max(MIN_PART_BYTES, bytes / MAX_PARTS + 1);
        if (partBytes > MAX_PART_BYTES) {
            throw new IOException(
                    "uploading a file of this size to S3 requires a heap of " + ((partBytes * 8) >> 20) + " MB");
        }
        String recorded = Files.readString(journal);
        List<String> lines = new ArrayList<>(
                recorded.substring(0, recorded.lastIndexOf('\n') + 1).lines().toList());
        if (lines.isEmpty()) {
            lines.add(childText(parse(send(object(key).query("uploads").method(HttpMethod.POST))), "UploadId"));
        }
        Files.write(journal, lines);
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            for (long offset = (lines.size() - 1) * partBytes; offset < bytes; offset += partBytes) {
                progress.onProgress(offset);
                byte[] part = new byte[(int) Math.min(partBytes, bytes - offset)];
                in.seek(offset);
                in.readFully(part);
                String etag = send(object(key)
                                .query("uploadId", lines.get(0))
                                .query("partNumber", String.valueOf(lines.size()))
                                .method(HttpMethod.PUT)
                                .requestBody(part))
                        .firstHeader("ETag")
                        .orElseThrow(() -> new IOException(name() + ": a part has no ETag"));
                Files.write(journal, List.of(etag), StandardOpenOption.APPEND);
                lines.add(etag);
            }
            complete(key, lines.get(0), lines.subList(1, lines.size()));
        } catch (NoSuchFileException e) { // The server has forgotten the upload, so the next attempt starts again.
            Files.write(journal, new byte[0]);
            throw e;
        }
    }

    private void complete(String key, String uploadId, List<String> etags) throws IOException {
        StringBuilder parts = new StringBuilder("<CompleteMultipartUpload>");
        for (int i = 0; i < etags.size(); i++) {
            parts.append("<Part><PartNumber>" + (i + 1) + "</PartNumber><ETag>" + etags.get(i) + "</ETag></Part>");
        }
        Response response = send(object(key)
                .query("uploadId", uploadId)
                .method(HttpMethod.POST)
                .header("Content-Type", "application/xml")
                .readTimeout(1, TimeUnit.HOURS) // Some servers copy all parts first.
                .requestBody(parts + "</CompleteMultipartUpload>"));
        if (response.contentUtf8().contains("<Error>")) { // S3 sends status 200 before it knows the outcome.
            throw failure(key, response.statusCode(), response.content());
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Response response = call(object(key).method(HttpMethod.DELETE)::response);
        if (response.statusCode() >= 300 && response.statusCode() != 404) {
            throw failure(key, response.statusCode(), response.content());
        }
    }

    private Request object(String key) {
        return client.path(bucket.name(), bucket.prefix() + key);
    }

    private Response send(Request request) throws IOException {
        Response response = call(request::response);
        if (response.statusCode() >= 300) {
            throw failure("", response.statusCode(), response.content());
        }
        return response;
    }

    private IOException failure(String key, int status, byte[] body) {
        String text = ERROR_TEXT
                .matcher(new String(body, StandardCharsets.UTF_8))
                .results()
                .map(match -> ", " + match.group(1))
                .collect(Collectors.joining("", "status " + status, ""));
        boolean missing = (status == 404 && !text.contains("NoSuchBucket")) || text.contains("InvalidPart");
        return missing
                ? new NoSuchFileException(name() + key, null, text)
                : new IOException(name() + key + ": " + text);
    }

    private <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (RuntimeException e) {
            throw new IOException(
                    name() + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }
}
