package io.halcyon.cli.migrate.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Lists;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TableComparisonTest {
  private static final List<Table.Column> COLUMNS =
      List.of(new Table.Column(1, "id", "integer", false), new Table.Column(2, "v", "text", false));
  private static final Layout KEYED = layout(List.of("id"));
  private static final Layout KEYLESS = layout(List.of());

  private final Map<Long, List<Change>> changes = new HashMap<>();

  @Test
  void namesMissingExtraAndChangedRowsAmongManyEqualOnes() {
    List<String> equal = IntStream.range(10, 20_000).mapToObj(id -> id + "\tsame").toList();
    List<String> source = Stream.concat(equal.stream(), Stream.of("1\ta", "2\t\\N")).toList();
    List<String> target = Stream.concat(Stream.of("3\tc", "2\t\\\\N"), equal.stream()).toList();

    assertThat(differences(KEYED, source, target))
        .containsExactlyInAnyOrder(
            "(id)=(1) missing in Halcyon", "(id)=(2) differs in v", "(id)=(3) only in Halcyon");
  }

  @Test
  void aChangingRowMustBeInAStateAfterTheLastAppliedChange() {
    write(KEYED, "1\tb", true);
    write(KEYED, "1\tc", false);
    write(KEYED, "1\td", false);

    for (String possible : List.of("1\tb", "1\tc", "1\td")) {
      assertThat(differences(KEYED, List.of("1\ta"), List.of(possible))).isEmpty();
    }
    for (String wrong : List.of("1\ta", "1\tz")) {
      assertThat(differences(KEYED, List.of("1\ta"), List.of(wrong)))
          .containsExactly("(id)=(1) differs in v");
    }
    assertThat(differences(KEYED, List.of("1\ta"), List.of()))
        .containsExactly("(id)=(1) missing in Halcyon");
  }

  @Test
  void anUnchangedOutOfLineValueIsStillCompared() {
    long[] row = {Layout.digest("1"), Layout.UNCHANGED};
    changes.put(KEYED.keyOf(row), List.of(new Change(row, true, "")));

    assertThat(differences(KEYED, List.of("1\tlong"), List.of("1\tlong"))).isEmpty();
    assertThat(differences(KEYED, List.of("1\tlong"), List.of("1\tother"))).hasSize(1);
  }

  @Test
  void rowsWithoutAKeyAreCounted() {
    write(KEYLESS, "2\tnew", false);

    assertThat(differences(KEYLESS, List.of("1\ta"), List.of("1\ta", "2\tnew"))).isEmpty();
    assertThat(differences(KEYLESS, List.of("1\ta"), List.of("1\ta", "1\ta", "2\tnew", "2\tnew")))
        .containsExactlyInAnyOrder(
            "(id, v)=(1, a) 1 in PostgreSQL, 2 in Halcyon",
            "(id, v)=(2, new) 1 in PostgreSQL, 2 in Halcyon");
  }

  @Test
  void escapesOfCopyAreDecoded() {
    assertThat(values("a\\tb\\\\n\\n\\r\t\\N\t")).containsExactly("a\tb\\n\n\r", null, "");
  }

  private void write(Layout layout, String line, boolean applied) {
    long[] row = layout.digests(values(line));
    changes
        .computeIfAbsent(layout.keyOf(row), _ -> new ArrayList<>())
        .add(new Change(row, applied, ""));
  }

  private List<String> differences(Layout layout, List<String> source, List<String> target) {
    return Lists.map(
        new TableComparison(layout, changes, Side.SOURCE)
            .run(rows(source), rows(target), 10, () -> {}),
        difference -> difference.row() + " " + difference.problem());
  }

  private static RowSource rows(List<String> lines) {
    return action -> lines.forEach(line -> action.accept(values(line)));
  }

  private static List<@Nullable String> values(String line) {
    return RowSource.values((line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private static Layout layout(List<String> key) {
    return Layout.of(new Table(1, "public", "t", false, true, "f", COLUMNS, key, true));
  }
}
