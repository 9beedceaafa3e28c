package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.SequenceDescriptor.Values;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies sequence options to the default values, or to those of an existing sequence.
public final class SequenceOptions {
  private final SqlType type;
  private long increment = 1;
  private @Nullable Long min;
  private @Nullable Long max;
  private @Nullable Long start;
  private long cache = 1;
  private boolean cycle;

  /// Starts from the defaults of a new sequence.
  ///
  /// @param type the type of its values; null for `bigint`
  SequenceOptions(@Nullable SqlType type) {
    this.type = type == null ? Types.INT8 : type;
  }

  /// Starts from the values of an existing sequence.
  SequenceOptions(Values known) {
    this.type = Types.byOid(known.type());
    this.increment = known.increment();
    this.min = known.min();
    this.max = known.max();
    this.start = known.start();
    this.cache = known.cache();
    this.cycle = known.cycle();
  }

  Values values(List<Option> options) {
    options.forEach(this::read);
    if (increment == 0) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "INCREMENT must not be zero");
    }
    boolean up = increment > 0;
    long low = min == null ? (up ? 1 : least(type)) : min;
    long high = max == null ? (up ? most(type) : -1) : max;
    long first = start == null ? (up ? low : high) : start;
    requireInRange(low, high, type);
    if (low >= high) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "MINVALUE (%d) must be less than MAXVALUE (%d)".formatted(low, high));
    }
    if (first < low || first > high) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "START value (%d) cannot be %s than %s (%d)"
              .formatted(
                  first,
                  first < low ? "less" : "greater",
                  first < low ? "MINVALUE" : "MAXVALUE",
                  first < low ? low : high));
    }
    if (cache < 1) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "CACHE (%d) must be greater than zero".formatted(cache));
    }
    return new Values(type.oid(), first, increment, low, high, cache, cycle);
  }

  /// @param of describes the object that has the type, for the error message
  public static void requireWholeNumbers(SqlType type, String of) {
    if (!List.of(Types.INT2, Types.INT4, Types.INT8).contains(type)) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, of + " type must be smallint, integer, or bigint");
    }
  }

  /// @throws SqlError if sequences cannot have the type, or the bounds exceed its range
  static void requireInRange(long min, long max, SqlType type) {
    requireWholeNumbers(type, "sequence");
    if (min < least(type) || max > most(type)) {
      boolean high = max > most(type);
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "%s (%d) is out of range for sequence data type %s"
              .formatted(high ? "MAXVALUE" : "MINVALUE", high ? max : min, type));
    }
  }

  private void read(Option option) {
    switch (option.name()) {
      case "as", "owned by", "restart", "sequence name" -> {
        // The caller handles these options.
      }
      case "no minvalue" -> min = null;
      case "no maxvalue" -> max = null;
      case "no cycle" -> cycle = false;
      case "increment" -> increment = number(option);
      case "minvalue" -> min = number(option);
      case "maxvalue" -> max = number(option);
      case "start" -> start = number(option);
      case "cache" -> cache = number(option);
      case "cycle" -> cycle = true;
      default -> throw SqlError.unsupported("sequence option " + option.name(), option.at());
    }
  }

  /// Returns the name given for an identity column's sequence, or null if there is none.
  static @Nullable QualifiedName nameIn(List<Option> options) {
    for (Option option : options) {
      if (option.name().equals("sequence name")
          && option.value() instanceof Option.ObjectName(QualifiedName name)) {
        return name;
      }
    }
    return null;
  }

  static long most(SqlType type) {
    if (type.equals(Types.INT2)) {
      return Short.MAX_VALUE;
    }
    return type.equals(Types.INT4) ? Integer.MAX_VALUE : Long.MAX_VALUE;
  }

  static long least(SqlType type) {
    if (type.equals(Types.INT2)) {
      return Short.MIN_VALUE;
    }
    return type.equals(Types.INT4) ? Integer.MIN_VALUE : Long.MIN_VALUE;
  }

  static long number(Option option) {
    if (option.value() instanceof Option.Numeral(String text)) {
      try {
        return Long.parseLong(text);
      } catch (NumberFormatException e) {
        throw new SqlError(
            SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value \"%s\" is out of range".formatted(text));
      }
    }
    throw new SqlError(
        SqlState.SYNTAX_ERROR, "sequence option %s requires a number".formatted(option.name()));
  }
}
