package io.halcyon.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.bench.report.Table.Column;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {
  private static final List<Column> COLUMNS =
      List.of(Column.text("step").padded(6), Column.number("ops/s", "%,.1f"));

  @Test
  void numbersAreFormattedAndTextCannotBreakARow() {
    String text =
        Table.text(
            COLUMNS,
            table -> {
              table.row("put", 1234.56);
              table.row("a |\nb", "FAILED");
              table.row("idle");
            });

    assertThat(text.lines())
        .containsExactly(
            "| step   | ops/s |",
            "|---|--:|",
            "| put    | 1,234.6 |",
            "| a b    | FAILED |",
            "| idle   |  |");
  }

  @Test
  void aRowWithTooManyCellsIsRefused() {
    assertThatThrownBy(() -> Table.text(COLUMNS, table -> table.row("put", 1.0, 2.0)))
        .hasMessage("3 cells in 2 columns");
  }
}
