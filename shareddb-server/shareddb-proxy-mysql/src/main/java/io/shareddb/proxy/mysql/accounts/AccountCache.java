package io.shareddb.proxy.mysql.accounts;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.shareddb.engine.mysql.admin.AccountReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the accounts of each user name until the history changes any account. A name without accounts has an entry
 * too, so that the duration of a repeated login does not reveal whether it exists.
 *
 * <p>It also remembers the names of all accounts, whose query takes longer with each account. They stay valid for each
 * user that no later change names. Thread-safe and non-blocking.
 */
final class AccountCache {
    /** Limits the time for which a login misses a change that bypasses the history. */
    static final Duration MAX_AGE = Duration.ofSeconds(5);

    private static final int MAX_BYTES = 4 << 20;
    private static final int ENTRY_BYTES = 200;
    private static final int ACCOUNT_BYTES = 1_000;

    /** The state of this node before a read of the accounts. A change during that read outdates its result. */
    record Version(long accountsSeq, long generation, long nanos) {
        /** Returns this version with the age of an {@code earlier} read on which its result depends. */
        Version asOldAs(Version earlier) {
            return new Version(accountsSeq, generation, earlier.nanos());
        }
    }

    private record Entry(List<AccountReader.Account> accounts, Version version) {}

    /** The names of all accounts, which an engine had after it had applied {@code version}. */
    record KnownNames(AccountReader.Names names, Version version) {}

    private final AccountHistory history;
    private final LongSupplier nanoTime;
    private final AtomicLong generation = new AtomicLong();
    private final Cache<String, Entry> entries = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_BYTES)
            .weigher((String user, Entry entry) -> ENTRY_BYTES
                    + 2 * user.length()
                    + ACCOUNT_BYTES * entry.accounts().size())
            .build();

    private volatile @Nullable KnownNames knownNames;

    AccountCache(AccountHistory history, LongSupplier nanoTime) {
        this.history = history;
        this.nanoTime = nanoTime;
    }

    Version version() {
        return new Version(history.accountsSeq(), generation.get(), nanoTime.getAsLong());
    }

    /** Stores the accounts that an engine had after it had applied {@code version}. */
    void put(String user, List<AccountReader.Account> accounts, Version version) {
        entries.put(user, new Entry(List.copyOf(accounts), version));
    }

    /** Returns the accounts that may match {@code user}, or empty if the engine must be asked. */
    Optional<List<AccountReader.Account>> get(String user) {
        return Optional.ofNullable(entries.getIfPresent(user))
                .filter(entry -> isCurrent(entry.version()))
                .map(Entry::accounts);
    }

    private boolean isCurrent(Version version) {
        return version.accountsSeq() == history.accountsSeq() && isRecent(version);
    }

    void putNames(KnownNames names) {
        knownNames = names;
    }

    /** Returns names that include all accounts of {@code user}, or empty if the engine must be asked. */
    Optional<KnownNames> namesFor(String user) {
        return Optional.ofNullable(knownNames)
                .filter(known -> !known.names().hostsOf(user).isEmpty() // A new user may have bypassed the history.
                        && isRecent(known.version())
                        && !history.mayHaveAdded(user, known.version().accountsSeq()));
    }

    private boolean isRecent(Version version) {
        return version.generation() == generation.get() && nanoTime.getAsLong() - version.nanos() < MAX_AGE.toNanos();
    }

    /** Outdates all entries, and the reads that are in progress. */
    void clear() {
        generation.incrementAndGet();
    }
}
