package io.halcyon.sql.catalog;

import java.util.Arrays;
import java.util.Optional;

/// How the values of one part of an exclusion constraint are compared. Two rows may not both be
/// there if that is true for all parts (docs/internals/sql-execution.md#constraints).
///
/// @param place among the parts as they were written, from 0; in the index those with `=` come
///   first
public record Exclusion(Operator operator, int place) {

  /// The operators that there are for it; each is the same either way round.
  public enum Operator {
    EQUAL("="),
    OVERLAPS("&&"),
    ADJACENT("-|-"),
    UNEQUAL("<>");

    private final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }

    public static Optional<Operator> of(String symbol) {
      return Arrays.stream(values()).filter(each -> each.symbol.equals(symbol)).findFirst();
    }

    public String symbol() {
      return symbol;
    }

    public boolean isOfRanges() {
      return this == OVERLAPS || this == ADJACENT;
    }
  }
}
