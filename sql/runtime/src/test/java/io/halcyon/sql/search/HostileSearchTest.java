package io.halcyon.sql.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.bytes.SearchBytes;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.SearchText;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsVector;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that no text or query crashes a text search function or makes it run forever.
@Tag("slow")
class HostileSearchTest {
  private static final List<String> PARTS =
      List.of(
          "a", "b1", "9", "é", "😀", ".", "..", "-", "_", "@", "/", ":", "~", "<", ">", "&", "!",
          "|", "(", ")", "'", "\"", "\\", " ", "e", "*", "<->", "or");

  private static String text(RandomGenerator random) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextInt(12); left > 0; left--) {
      text.append(PARTS.get(random.nextInt(PARTS.size())));
    }
    return text.toString();
  }

  @SeededTest(runs = 2)
  void whatIsReadIsWrittenSoThatItReadsTheSame(RandomGenerator random) {
    for (int i = 0; i < 3_000; i++) {
      String text = text(random);
      TsVector vector = Configuration.SIMPLE.vector(text);
      TsQuery query = QueryReader.web(text + text(random), Configuration.SIMPLE);
      assertThat(SearchText.readVector(vector.toString())).isEqualTo(vector);
      assertThat(SearchBytes.readVector(ByteBuffer.wrap(SearchBytes.write(vector))))
          .isEqualTo(vector);
      assertThat(SearchBytes.readQuery(ByteBuffer.wrap(SearchBytes.write(query)))).isEqualTo(query);
      assertThat(QueryReader.read(SearchText.write(query), null)).isEqualTo(query);
      assertThat(
              Headline.of(
                  Configuration.SIMPLE,
                  text,
                  new TsQuery.Empty(),
                  HeadlineOptions.of("HighlightAll=1")))
          .isEqualTo(text);
      assertThat(catchThrowable(() -> QueryReader.read(text, null)))
          .satisfiesAnyOf(
              e -> assertThat(e).isNull(), e -> assertThat(e).isInstanceOf(SqlError.class));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.", "a_", "a-", "a/", "1.", "<a ", "<!--", "../", "&a", "a@"})
  void aLongRunOfOneThingIsCutUp(String part) {
    assertThat(Configuration.ENGLISH.vector(part.repeat(3_000)).words()).isNotNegative();
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "!", "a & ", "a <-> "})
  void aQueryThatIsTooLargeIsRefused(String part) {
    assertThatThrownBy(() -> QueryReader.read(part.repeat(100_000) + "a", null))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("54001"));
  }

  @Test
  void theLargestQueryCanBeUsed() {
    TsQuery query = QueryReader.read("a <-> ".repeat(1_023) + "a", null);
    assertThat(SearchBytes.readQuery(ByteBuffer.wrap(SearchBytes.write(query))).compareTo(query))
        .isZero();
    assertThat(Matching.matches(Configuration.SIMPLE.vector("a ".repeat(200)), query)).isFalse();
  }

  @Test
  void aBinaryLexemeMustBeUtf8() {
    byte[] vector = {0, 0, 0, 1, 'a', (byte) 0xff, 0, 0, 0};
    assertThatThrownBy(() -> SearchBytes.readVector(ByteBuffer.wrap(vector)))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22021"));
  }
}
