package io.shareddb.engine.mysql.flavor.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.flavor.ActivityReader.Wait;
import io.shareddb.engine.mysql.flavor.mysql.MySqlLockWaits.InnodbStatus;
import org.junit.jupiter.api.Test;

class InnodbStatusTest {
    @Test
    void findsBlockerOfWaitingTransaction() {
        String status = """
                LIST OF TRANSACTIONS FOR EACH SESSION:
                ---TRANSACTION 1627, ACTIVE 1 sec starting index read
                LOCK WAIT 2 lock struct(s), heap size 1128, 1 row lock(s)
                MySQL thread id 25, OS thread handle 140140751058624, query id 1306 localhost root updating
                update t.a set v=5 where id=10
                ------- TRX HAS BEEN WAITING 1 SEC FOR THIS LOCK TO BE GRANTED:
                RECORD LOCKS space id 3 page no 4 n bits 72 index PRIMARY of table `t`.`a` trx id 1627 lock_mode X \
                locks rec but not gap waiting
                Record lock, heap no 4 PHYSICAL RECORD: n_fields 4; compact format; info bits 0
                 0: len 4; hex 8000000a; asc     ;;

                ------------------
                TABLE LOCK table `t`.`a` trx id 1627 lock mode IX
                ---TRANSACTION 1623, ACTIVE 1 sec
                4 lock struct(s), heap size 1128, 6 row lock(s), undo log entries 2
                TABLE LOCK table `t`.`a` trx id 1623 lock mode IX
                RECORD LOCKS space id 3 page no 4 n bits 72 index PRIMARY of table `t`.`a` trx id 1623 lock_mode X
                Record lock, heap no 2 PHYSICAL RECORD: n_fields 4; compact format; info bits 0
                RECORD LOCKS space id 3 page no 4 n bits 72 index PRIMARY of table `t`.`a` trx id 1623 lock_mode X \
                locks rec but not gap
                Record lock, heap no 4 PHYSICAL RECORD: n_fields 4; compact format; info bits 0
                ---TRANSACTION 1611, ACTIVE 9 sec
                RECORD LOCKS space id 3 page no 5 n bits 72 index PRIMARY of table `t`.`a` trx id 1611 lock_mode X
                Record lock, heap no 4 PHYSICAL RECORD: n_fields 4; compact format; info bits 0
                """;
        assertThat(InnodbStatus.parseWaits(status)).containsExactly(new Wait("1627", "1623"));
        assertThat(InnodbStatus.parseWaits("")).isEmpty();
    }
}
