package io.shareddb.engine.mysql.flavor.mariadb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PageChecksumsTest {
    private static final Path FILE = Path.of("shop/t.ibd");

    @ParameterizedTest
    @CsvSource({
        "0x13, 4096, 0x45bf, 4096", // an index page of the smallest size
        "0x15, 16384, 0x45bf, 16384",
        "0x17, 65536, 0x45bf, 65536",
        "0x34, 8192, 0x8003, 768" // a page that zlib has compressed to three units
    })
    void tornPageIsFoundAtEachSize(int flags, int pageBytes, int type, int length) {
        ByteBuffer file = ByteBuffer.allocate(3 * pageBytes); // The last page is unused.
        seal(file.slice(0, pageBytes).putInt(54, flags));
        seal(file.slice(pageBytes, length).putShort(24, (short) type));

        assertThat(new PageChecksums().isIntact(FILE, 0, file)).isTrue();
        assertThat(new PageChecksums().isIntact(FILE, 0, file.put(pageBytes + 500, (byte) 1)))
                .isFalse();
    }

    private static void seal(ByteBuffer page) {
        int end = page.limit() - Integer.BYTES;
        CRC32C crc = new CRC32C();
        crc.update(page.slice(0, end));
        page.putInt(end, (int) crc.getValue());
    }
}
