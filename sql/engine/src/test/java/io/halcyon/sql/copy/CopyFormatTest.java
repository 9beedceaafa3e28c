package io.halcyon.sql.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.copy.CopyFormat.Header;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyFormatTest {
  private static final ForceOptions UNFORCED = new ForceOptions(Set.of(), Set.of(), Set.of());
  private static final CopyFormat TEXT = CopyFormat.of(List.of(), true, Encoding.UTF8);
  private static final CopyFormat CSV =
      new CopyFormat(false, true, ',', "", Header.NONE, '"', '"', Encoding.UTF8);
  private static final CopyFormat ODD =
      new CopyFormat(false, true, ';', "nil", Header.NONE, '\'', '\\', Encoding.UTF8);
  private static final SessionContext SESSION =
      new SessionContext(
          ZoneOffset.UTC,
          0,
          0,
          SessionContext.DateOrder.MDY,
          1,
          "",
          "",
          List.of(),
          Randomness.seeded(1));

  private static List<List<@Nullable String>> read(CopyFormat format, byte[] bytes, int piece) {
    List<List<@Nullable String>> rows = new ArrayList<>();
    CopyReader reader =
        new CopyReader(format, UNFORCED, (row, _) -> rows.add(row), (error, _) -> error);
    for (int at = 0; at < bytes.length; at += piece) {
      reader.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + piece)));
    }
    reader.finish();
    return rows;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void whatIsWrittenIsReadAgainInWhateverPieces(long seed) {
    RandomGenerator random = Randomness.seeded(seed);
    for (CopyFormat format : List.of(TEXT, CSV, ODD)) {
      List<List<@Nullable String>> rows = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        List<@Nullable String> row = new ArrayList<>();
        for (int column = 0; column < 3; column++) {
          row.add(value(random, format));
        }
        rows.add(row);
      }
      List<OutputColumn> columns =
          List.of(
              new OutputColumn("a", Types.TEXT, -1),
              new OutputColumn("b", Types.TEXT, -1),
              new OutputColumn("c", Types.TEXT, -1));
      ByteArrayOutputStream lines = new ByteArrayOutputStream();
      new CopyWriter(format, UNFORCED, columns)
          .rows(batch(rows), SESSION)
          .forEach(lines::writeBytes);
      byte[] bytes = lines.toByteArray();
      for (int piece : new int[] {1, 2, 3, 7, 1_000_000}) {
        assertThat(read(format, bytes, piece)).isEqualTo(rows);
      }
    }
  }

  private static @Nullable String value(RandomGenerator random, CopyFormat format) {
    if (random.nextInt(8) == 0) {
      return null;
    }
    String alphabet = "ab\t\n\r\\\"',;N.é\b \uFEFF";
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(6); i > 0; i--) {
      text.append(alphabet.charAt(random.nextInt(alphabet.length())));
    }
    return text.toString();
  }

  private static Batch batch(List<List<@Nullable String>> rows) {
    List<Vector> vectors = new ArrayList<>();
    for (int column = 0; column < 3; column++) {
      VectorBuilder builder = new VectorBuilder(Types.TEXT.physicalType(), rows.size());
      for (List<@Nullable String> row : rows) {
        builder.add(row.get(column));
      }
      vectors.add(builder.build());
    }
    return new Batch(rows.size(), vectors);
  }

  @Test
  void endMarkEndsTheData() {
    byte[] bytes = "1\\t2\t\\N\n\\.\n".getBytes(StandardCharsets.UTF_8);
    assertThat(read(TEXT, bytes, 3)).containsExactly(Arrays.asList("1\t2", null));
  }

  @Test
  void dataAfterTheEndMarkIsAnError() {
    assertThatThrownBy(() -> read(TEXT, "1\n\\.\nrest\n".getBytes(StandardCharsets.UTF_8), 3))
        .hasMessageContaining("data follows the end-of-data marker");
  }

  @Test
  void aQuoteThatDoesNotEndIsAnError() {
    assertThatThrownBy(() -> read(CSV, "a,\"b\n".getBytes(StandardCharsets.UTF_8), 100))
        .isInstanceOf(SqlError.class)
        .hasMessage("unterminated CSV quoted field");
  }

  @Test
  void columnsThatAreForcedDoNotGoByTheirQuotes() {
    List<List<@Nullable String>> rows = new ArrayList<>();
    CopyReader reader =
        new CopyReader(
            CSV,
            new ForceOptions(Set.of(), Set.of(0), Set.of(1)),
            (row, _) -> rows.add(row),
            (error, _) -> error);
    reader.add(",\"\",,\"\"\n".getBytes(StandardCharsets.UTF_8));
    assertThat(rows).containsExactly(Arrays.asList("", null, null, ""));

    List<OutputColumn> columns = Collections.nCopies(3, new OutputColumn("", Types.TEXT, -1));
    Batch row =
        Batches.of(List.<@Nullable Object[]>of(new @Nullable Object[] {"a", null, "c"}), columns);
    CopyWriter writer =
        new CopyWriter(CSV, new ForceOptions(Set.of(0, 1), Set.of(), Set.of()), columns);
    assertThat(new String(writer.rows(row, SESSION).getFirst(), StandardCharsets.UTF_8))
        .isEqualTo("\"a\",,c\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void linesEndAsTheFirstOneDoes(String end) {
    CopyFormat headed =
        new CopyFormat(false, true, ',', "", Header.PRESENT, '"', '"', Encoding.UTF8);
    byte[] bytes =
        String.join(end, "a,b", "1,\"x\ry\nz\"", "2,", "").getBytes(StandardCharsets.UTF_8);

    for (int piece = 1; piece <= bytes.length; piece++) {
      assertThat(read(headed, bytes, piece))
          .containsExactly(List.of("1", "x\ry\nz"), Arrays.asList("2", null));
    }
  }

  @Test
  void aNewlineAmongLinesThatEndInCarriageReturnsIsRefused() {
    assertThatThrownBy(() -> read(CSV, "a\rb\nc\r".getBytes(StandardCharsets.UTF_8), 9))
        .hasMessage("unquoted newline found in data");
  }

  @Test
  void aBackslashAtTheEndOfALineCostsNoField() {
    Map.of("b\\", "b", "\\", "", "b\\\\", "b\\", "b\\\r\n", "b\r", "b\\\\\r\n", "b\\")
        .forEach((written, meant) -> {
          byte[] bytes = ("a\t" + written).getBytes(StandardCharsets.UTF_8);
          assertThat(read(TEXT, bytes, 1)).isEqualTo(List.of(List.of("a", meant)));
          assertThat(read(TEXT, bytes, 100)).isEqualTo(List.of(List.of("a", meant)));
        });
  }

  @Test
  void escapedBytesAreReadAsUtf8() {
    byte[] line = "\\303\\2444\\xc3\\xa4a\\xg\\8\\é\\v\\\\0\n".getBytes(StandardCharsets.UTF_8);
    assertThat(read(TEXT, line, 99)).containsExactly(List.of("ä4äaxg8é\u000b\\0"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\\0", "\\x00", "\\400", "\\377", "\\xc3", "\\355\\240\\200"})
  void escapedBytesThatAreNoTextAreRefused(String field) {
    assertThatThrownBy(() -> read(TEXT, field.getBytes(StandardCharsets.UTF_8), 99))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22021"));
  }
}
