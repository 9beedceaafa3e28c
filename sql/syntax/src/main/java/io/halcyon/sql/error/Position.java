package io.halcyon.sql.error;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a node begins: UTF-16 units from the start of the text.
///
/// All positions are equal, so that nodes are equal when they say the same, wherever they stand: a
/// tree equals the one that its printed form is parsed to, and equal expressions of one statement
/// (`GROUP BY`, `ORDER BY`) are found by `equals`.
///
/// @param stored whether the text is one that the catalog keeps, and not a statement's own: such a
///   text means what it meant when it was accepted, whatever has been created or forbidden since
/// @param laterCasts the ids of the casts that were created after a stored text, and that would
///   change its meaning
public record Position(int offset, boolean stored, List<Integer> laterCasts) {
  public Position(int offset) {
    this(offset, false, List.of());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Position;
  }

  @Override
  public int hashCode() {
    return 0;
  }
}
