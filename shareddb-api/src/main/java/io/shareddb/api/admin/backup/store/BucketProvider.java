package io.shareddb.api.admin.backup.store;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** The service that the optional module {@code shareddb-s3} provides. */
public interface BucketProvider {
    /**
     * The location and credentials of a bucket.
     *
     * @param prefix the prefix of all keys; either empty or with a trailing slash
     * @param endpoint the server's URL, whose host may start with <code>{bucket}.</code>; empty for Amazon S3
     * @param authorities a PEM file that replaces the JVM's certificate authorities
     * @param accessKey called for each request, and may throw; an empty result selects the platform's credentials
     */
    record Bucket(
            String name,
            String prefix,
            String endpoint,
            String region,
            Optional<Path> authorities,
            Supplier<String> accessKey,
            Supplier<String> secretKey) {}

    /** Returns a store that creates its client at the first request, and needs no closing. */
    ObjectStore open(Bucket bucket);
}
