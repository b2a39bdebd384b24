package io.shareddb.api.admin.backup.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.shareddb.engine.backup.TaskContext;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores backups in a bucket of S3 or a compatible server, using path-style addressing. Thread-safe. */
public final class S3Store implements BackupStore {
    private static final Logger log = LoggerFactory.getLogger(S3Store.class);
    private static final int CHUNK_BYTES = 2 << 20;
    private static final int MIN_PART_BYTES = 5 << 20;
    private static final int MAX_PARTS = 10_000;

    /** Limits an upload, which holds two copies of a part in memory, to a quarter of the heap. */
    private static final long MAX_PART_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private final Bucket bucket;
    private final Client client;
    // The key is the backup's id and the object's version.
    private volatile Map<String, Backup> manifestCache = Map.of();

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
    public S3Store(Bucket bucket) {
        this.bucket = bucket;
        this.client = Client.s3()
                .region(bucket.region())
                .accessKey(bucket.accessKey())
                .secretKey(bucket.secretKey())
                .baseUrlFactory((service, region) -> bucket.endpoint())
                .connectTimeout(3, TimeUnit.SECONDS)
                .readTimeout(2, TimeUnit.MINUTES)
                .retryMaxAttempts(3)
                .build();
    }

    @Override
    public String name() {
        return bucket.toString();
    }

    /** Uploads the file, then its manifest. */
    public void add(Backup backup, Path file, TaskContext taskContext) throws IOException {
        long partBytes = Math.max(MIN_PART_BYTES, backup.bytes() / MAX_PARTS + 1);
        if (partBytes > MAX_PART_BYTES) {
            throw new IOException(
                    "uploading a file of this size to S3 requires a heap of " + ((partBytes * 8) >> 20) + " MB");
        }
        String uploadId = call(() -> object(backup.file())
                .query("uploads")
                .method(HttpMethod.POST)
                .responseAsXml()
                .content("UploadId"));
        Supplier<Request> request = () -> object(backup.file()).query("uploadId", uploadId);
        try (InputStream in = Files.newInputStream(file)) {
            StringBuilder parts = new StringBuilder("<CompleteMultipartUpload>");
            for (long offset = 0; offset < backup.bytes(); offset += partBytes) {
                taskContext.report("Uploading to " + name());
                byte[] part = new byte[(int) Math.min(partBytes, backup.bytes() - offset)];
                new DataInputStream(in).readFully(part);
                String number = String.valueOf(offset / partBytes + 1);
                String etag = call(() -> request.get()
                        .query("partNumber", number)
                        .method(HttpMethod.PUT)
                        .requestBody(part)
                        .responseExpectStatusCode(200)
                        .firstHeader("ETag")
                        .orElseThrow());
                parts.append("<Part><PartNumber>" + number + "</PartNumber><ETag>" + etag + "</ETag></Part>");
            }
            String response = call(() -> request.get()
                    .method(HttpMethod.POST)
                    .header("Content-Type", "application/xml")
                    .requestBody(parts + "</CompleteMultipartUpload>")
                    .responseAsUtf8());
            if (response.contains("<Error>")) { // S3 sends status 200 before it knows the outcome.
                throw new IOException(name() + ": " + response);
            }
        } catch (IOException e) {
            abort(request.get(), e);
            throw e;
        }
        update(backup);
    }

    private static void abort(Request upload, IOException cause) {
        try {
            upload.method(HttpMethod.DELETE).execute();
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    /** Replaces the manifest. */
    public void update(Backup backup) throws IOException {
        byte[] json = backup.toJson();
        call(() -> object(backup.id() + Backup.MANIFEST_SUFFIX)
                .method(HttpMethod.PUT)
                .requestBody(json)
                .responseAsBytes());
    }

    @Override
    public List<Backup> list() throws IOException {
        Map<String, Backup> all = new HashMap<>();
        String token = "";
        do {
            Request request = client.path(bucket.name())
                    .query("list-type", "2")
                    .query("prefix", bucket.prefix() + "b-")
                    .readTimeout(3, TimeUnit.SECONDS)
                    .retryMaxAttempts(1);
            XmlElement page =
                    call((token.isEmpty() ? request : request.query("continuation-token", token))::responseAsXml);
            for (XmlElement object : page.childrenWithName("Contents")) {
                addIfManifest(object, all);
            }
            token = childText(page, "NextContinuationToken");
        } while (!token.isEmpty());
        manifestCache = all;
        return List.copyOf(all.values());
    }

    private void addIfManifest(XmlElement object, Map<String, Backup> all) throws IOException {
        String id = childText(object, "Key").substring(bucket.prefix().length()).replace(Backup.MANIFEST_SUFFIX, "");
        String version = id + childText(object, "ETag") + childText(object, "LastModified");
        if (Backup.isId(id)) {
            try {
                Backup cached = manifestCache.get(version);
                all.put(version, cached == null ? manifest(id).withoutTables() : cached);
            } catch (JsonProcessingException e) {
                log.warn("skipping the unreadable backup manifest {}{}: {}", name(), id, e.getOriginalMessage());
            }
        }
    }

    private static String childText(XmlElement parent, String child) {
        return parent.childrenWithName(child).stream()
                .map(element -> element.content())
                .findFirst()
                .orElse("");
    }

    @Override
    public Backup manifest(String id) throws IOException {
        return Backup.parse(call(object(id + Backup.MANIFEST_SUFFIX)::responseAsBytes));
    }

    @Override
    public byte[] read(Backup backup, long offset) throws IOException {
        long last = Math.min(backup.bytes(), offset + CHUNK_BYTES) - 1;
        return call(object(backup.file()).header("Range", "bytes=" + offset + "-" + last)::responseAsBytes);
    }

    @Override
    public void delete(Backup backup) throws IOException {
        call(object(backup.id() + Backup.MANIFEST_SUFFIX).method(HttpMethod.DELETE)::responseAsBytes);
        call(object(backup.file()).method(HttpMethod.DELETE)::responseAsBytes);
    }

    private Request object(String file) {
        return client.path(bucket.name(), bucket.prefix() + file);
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
