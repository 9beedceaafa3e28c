package io.halcyon.core.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.key.StoredKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordReaderTest {
  private static final byte[] KEY = new byte[20];

  static {
    KEY[0] = StoredKey.SQL;
    KEY[4] = 1;
  }

  private static List<byte[]> values(byte[] bytes, int length) throws IOException {
    InputStream in = new ByteArrayInputStream(bytes, 0, length);
    List<byte[]> values = new ArrayList<>();
    for (RecordReader each = RecordReader.readFrom(in);
        each != null;
        each = RecordReader.readFrom(in)) {
      values.add(each.value());
    }
    return values;
  }

  @Test
  void aStreamEndsOnlyBetweenRecords() throws IOException {
    RecordWriter writer = new RecordWriter(0);
    writer.version(KEY, 1, 0, new byte[] {7, 8});
    int first = writer.size();
    writer.deletion(KEY, 2);

    assertThat(values(writer.buffer(), writer.size()))
        .containsExactly(new byte[] {7, 8}, new byte[0]);
    for (int cut = 1; cut < first; cut++) {
      int length = cut;
      assertThatThrownBy(() -> values(writer.buffer(), length))
          .isInstanceOf(MalformedRecordsException.class);
    }
  }

  @Test
  void anImpossibleLengthIsRefused() {
    RecordWriter writer = new RecordWriter(0);
    writer.version(KEY, 1, 0, new byte[1]);
    for (int length : new int[] {-1, Integer.MAX_VALUE}) {
      RecordWriter.INT.set(writer.buffer(), 3, length);

      assertThatThrownBy(() -> values(writer.buffer(), writer.size()))
          .isInstanceOf(MalformedRecordsException.class);
    }
  }
}
