package io.shareddb.engine.mysql.flavor.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.position.EnginePosition;
import org.junit.jupiter.api.Test;

class MySqlPositionTest {
    private static final String A = "44db9d9b-e6ce-11f1-aaeb-02fc00000001";
    private static final String B = "55db9d9b-e6ce-11f1-aaeb-02fc00000001";

    private final OracleMySqlFlavor flavor = new OracleMySqlFlavor();

    @Test
    void textRoundTrips() {
        for (String text : new String[] {"", A + ":1-4", A + ":1-4:9:tag:1," + B + ":1"}) {
            assertThat(flavor.parsePosition(text).text()).isEqualTo(text);
        }
        assertThat(flavor.parsePosition(A + ":1-3:5,\n" + B + ":7").text()).isEqualTo(A + ":1-3:5," + B + ":7");
        assertThat(flavor.parseTransactionId(A + ":tag:5").text()).isEqualTo(A + ":tag:5");
    }

    @Test
    void growsByOneTransaction() {
        EnginePosition position = flavor.parsePosition(A + ":1-4");
        assertThat(position.plus(flavor.parseTransactionId(A + ":5")).text()).isEqualTo(A + ":1-5");
        assertThat(position.plus(flavor.parseTransactionId(B + ":1")).text()).isEqualTo(A + ":1-4," + B + ":1");
        assertThat(position.plus(flavor.parseTransactionId(B + ":1")))
                .isEqualTo(flavor.parsePosition(B + ":1," + A + ":1-4"));
        assertThat(position.contains(flavor.parseTransactionId(A + ":4"))).isTrue();
        assertThat(position.contains(flavor.parseTransactionId(A + ":tag:4"))).isFalse();
        assertThat(position.contains(flavor.parseTransactionId(A + ":5"))).isFalse();
    }

    @Test
    void minusReturnsExtraTransactions() {
        assertThat(MySqlPosition.parse(A + ":1-6," + B + ":1")
                        .minus(MySqlPosition.parse(A + ":1-4"))
                        .text())
                .isEqualTo(A + ":5-6," + B + ":1");
    }

    /** A procedure that commits three times reports all three GTIDs in one OK packet. */
    @Test
    void gtidSetIsReducedToItsLastGtid() {
        assertThat(flavor.parseTransactionId(A + ":3648-3650").text()).isEqualTo(A + ":3650");
        assertThat(flavor.parseTransactionId(A + ":1-2:7-8").text()).isEqualTo(A + ":8");
        assertThat(flavor.parseTransactionId(A + ":tag:1-3").text()).isEqualTo(A + ":tag:3");
        assertThat(flavor.parseTransactionId(A + ":7").text()).isEqualTo(A + ":7");
    }
}
