package io.halcyon.sql.table.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bytes.ByteSink;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeRecordsTest {
  /// Slots read these bytes after an upgrade, so other bytes need a cluster version.
  @Test
  void theStoredFormIsThatOfClusterVersionNineteen() {
    String stored = "52070101aa02bbcc00" + "5402070801" + "4c07" + "43000109";
    var row = new ChangeRecords.Row(HexFormat.of().parseHex("aa"), HexFormat.of().parseHex("bbcc"));
    ByteSink written = new ByteSink();
    List.of(
            new ChangeRecords.Rows(7, List.of(row), List.of()),
            new ChangeRecords.Truncate(List.of(7, 8), 1),
            new ChangeRecords.Load(7),
            new ChangeRecords.CatalogStep(List.of(), List.of(9)))
        .forEach(change -> ChangeRecords.write(change, written));
    ByteSink copied = new ByteSink();
    ChangeRecords.read(
        HexFormat.of().parseHex(stored), change -> ChangeRecords.write(change, copied));

    assertThat(HexFormat.of().formatHex(written.toBytes())).isEqualTo(stored);
    assertThat(HexFormat.of().formatHex(copied.toBytes())).isEqualTo(stored);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aRecordHasTheTokenOfItsRowAndSortsBeforeIt(int group) {
    int storage = group == 0 ? 20_000 : StoredKey.firstStorageId(group) + 1;
    KeyEncoder encoder =
        new KeyEncoder().tablePrefix(storage, 1).appendInt4(42, KeyOrder.ASC_NULLS_LAST);
    byte[] row = encoder.distributedBy(0, encoder.length() - StoredKey.SQL_PREFIX_BYTES).toBytes();

    byte[] key = ChangeRecords.key(ChangeRecords.prefix(group, 5), -1, 2, StoredKey.part(row));

    assertThat(StoredKey.token(key)).isEqualTo(StoredKey.token(row));
    assertThat(Arrays.compareUnsigned(key, row)).isNegative();
    assertThat(ChangeRecords.isKey(key, 5)).isTrue();
    assertThat(ChangeRecords.isKey(key, 6)).isFalse();
  }
}
