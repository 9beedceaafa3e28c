package io.halcyon.checker.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryLineTest {
  @Test
  void aLineKeepsItsSpelling() {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("text", "\"\\/\n\u001bé");
    fields.put("number", Long.MIN_VALUE);
    fields.put("flag", true);
    fields.put("none", null);
    String line = HistoryLine.write(fields);
    assertThat(line)
        .isEqualTo(
            "{\"text\":\"\\\"\\\\/\\u000a\\u001bé\",\"number\":-9223372036854775808,\"flag\":true,\"none\":null}");
    assertThat(HistoryLine.read(line).text("text")).isEqualTo(fields.get("text"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"a\":",
        "{\"a\":1",
        "{\"a\":1.5}",
        "{\"a\":[]}",
        "{\"a\":1,\"a\":2}",
        "{}{}",
        "{\"a\":9223372036854775808}"
      })
  void anythingElseIsRefused(String line) {
    assertThatIllegalArgumentException().isThrownBy(() -> HistoryLine.read(line));
  }
}
