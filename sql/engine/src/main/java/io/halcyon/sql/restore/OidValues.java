package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds and replaces the values of OID alias types, such as `regclass`, at any depth of a value.
/// Stateless.
final class OidValues {
  private OidValues() {}

  /// Returns whether a type is or contains one of some OID alias types.
  static boolean occurIn(SqlType type, Predicate<SqlType> aliases) {
    return Lists.any(
        type.withMembers(),
        member -> {
          SqlType single = member.isArray() ? Types.elementOf(member) : member;
          return Types.namesObjects(single) && aliases.test(single);
        });
  }

  /// Returns whether a type is or contains the plain type `oid`.
  static boolean plainOccurIn(SqlType type) {
    return Lists.any(
        type.withMembers(), member -> isPlain(member.isArray() ? Types.elementOf(member) : member));
  }

  /// As {@link #testAll}, for the values of the plain type `oid`.
  static boolean testPlain(SqlType type, @Nullable Object value, IntPredicate test) {
    return testOf(OidValues::isPlain, type, value, test);
  }

  private static boolean isPlain(SqlType type) {
    return type.oid() == Types.OID.oid();
  }

  /// Tests every OID in a value, and returns whether any has passed.
  static boolean testAll(SqlType type, @Nullable Object value, IntPredicate test) {
    return testOf(Types::namesObjects, type, value, test);
  }

  private static boolean testOf(
      Predicate<SqlType> kind, SqlType type, @Nullable Object value, IntPredicate test) {
    boolean any = false;
    switch (value) {
      case Long oid -> any = kind.test(type) && test.test(oid.intValue());
      case SqlArray array -> {
        for (Object element : array.elements()) {
          any |= testOf(kind, array.elementType(), element, test);
        }
      }
      case Row row -> {
        for (int i = 0; i < row.values().length; i++) {
          any |= testOf(kind, row.types().get(i), row.values()[i], test);
        }
      }
      case Ranges ranges -> {
        SqlType subtype = RangeType.of(type).subtype();
        for (Range part : ranges.parts()) {
          any |= testOf(kind, subtype, part.lower().value(), test);
          any |= testOf(kind, subtype, part.upper().value(), test);
        }
      }
      case null, default -> {}
    }
    return any;
  }

  /// Returns a value with other OIDs.
  ///
  /// @throws SqlError if a bound of a range would change, because new OIDs have another order
  static @Nullable Object replace(SqlType type, @Nullable Object value, IntUnaryOperator oids) {
    if (!testAll(type, value, oid -> oids.applyAsInt(oid) != oid)) {
      return value;
    }
    return switch (value) {
      case Long oid -> Integer.toUnsignedLong(oids.applyAsInt(oid.intValue()));
      case SqlArray array -> {
        @Nullable Object[] elements = array.elements().clone();
        Arrays.setAll(elements, i -> replace(array.elementType(), elements[i], oids));
        yield new SqlArray(array.elementType(), array.lengths(), array.lowerBounds(), elements);
      }
      case Row row -> {
        @Nullable Object[] fields = row.values().clone();
        Arrays.setAll(fields, i -> replace(row.types().get(i), fields[i], oids));
        yield new Row(row.names(), row.types(), fields);
      }
      case null, default -> throw SqlError.unsupported("changing the OIDs in a range");
    };
  }
}
