package io.halcyon.sql.catalog;

import java.util.Arrays;
import java.util.Optional;

/// The operator of one element of an exclusion constraint. Two rows conflict if the operators of
/// all elements return true (docs/internals/sql-execution.md#constraints).
///
/// @param place the element's declared position, from 0; in the index, elements with `=` come first
public record Exclusion(Operator operator, int place) {

  /// The supported operators. All are commutative.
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
