package io.shareddb.proxy.mysql.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.wire.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccountCacheTest {
    private static final List<AccountReader.Account> APP =
            List.of(new AccountReader.Account("app", "%", NativePassword.NAME, Bytes.EMPTY, false));

    private long accountsSeq = 7;
    private long nanos;
    private final AccountCache cache = new AccountCache(() -> accountsSeq, () -> nanos);

    @Test
    void entryLastsUntilTheHistoryChangesAnAccount() {
        cache.put("app", APP, cache.version());
        assertThat(cache.get("app")).contains(APP);
        assertThat(cache.get("App")).isEmpty();

        accountsSeq++;

        assertThat(cache.get("app")).isEmpty();
    }

    @Test
    void namesServeEachKnownUserThatNoLaterChangeMayHaveAdded() {
        AccountCache selective = new AccountCache(
                new AccountHistory() {
                    @Override
                    public long accountsSeq() {
                        return accountsSeq;
                    }

                    @Override
                    public boolean mayHaveAdded(String user, long seq) {
                        return seq < accountsSeq && user.equals("changed");
                    }
                },
                () -> nanos);
        var names = new AccountReader.Names(Map.of("app", List.of("%"), "changed", List.of("%")));
        selective.putNames(new AccountCache.KnownNames(names, selective.version()));

        accountsSeq++;

        assertThat(selective.namesFor("app")).isPresent();
        assertThat(selective.namesFor("changed")).isEmpty();
        assertThat(selective.namesFor("unknown")).isEmpty();
        nanos += AccountCache.MAX_AGE.toNanos();
        assertThat(selective.namesFor("app")).isEmpty();
    }

    @Test
    void readThatOverlapsAChangeIsNotUsed() {
        AccountCache.Version before = cache.version();
        accountsSeq++;

        cache.put("app", APP, before);

        assertThat(cache.get("app")).isEmpty();
    }

    @Test
    void readOfAReplacedEngineIsNotUsed() {
        AccountCache.Version before = cache.version();
        cache.clear();

        cache.put("app", APP, before);

        assertThat(cache.get("app")).isEmpty();
    }

    @Test
    void entryExpiresAlthoughItIsInUse() {
        cache.put("app", APP, cache.version());
        nanos += AccountCache.MAX_AGE.toNanos() - 1;
        assertThat(cache.get("app")).isPresent();

        nanos++;

        assertThat(cache.get("app")).isEmpty();
    }
}
