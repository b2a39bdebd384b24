package io.shareddb.api.admin.backup.store;

/** Creates codecs whose key derivation hashes 1 kB instead of 16 MB. An empty key disables encryption. */
public final class TestCodecs {
    private static final int MIN_S2K_COUNT = 0;

    private TestCodecs() {}

    public static BackupCodec of(String key) {
        return of(key, "");
    }

    public static BackupCodec of(String key, String previousKey) {
        return new BackupCodec(key, previousKey, MIN_S2K_COUNT);
    }
}
