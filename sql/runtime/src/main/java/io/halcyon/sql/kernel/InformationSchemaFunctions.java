package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeLimits;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import org.jspecify.annotations.Nullable;

/// The helper functions of `information_schema`, which drivers call in their own catalog queries.
final class InformationSchemaFunctions {
  private InformationSchemaFunctions() {}

  static void define(KernelTable table) {
    limit(table, "_pg_char_max_length", TypeLimits::characters);
    limit(table, "_pg_char_octet_length", TypeLimits::octets);
    limit(table, "_pg_numeric_precision", TypeLimits::precision);
    limit(table, "_pg_numeric_precision_radix", TypeLimits::radix);
    limit(table, "_pg_numeric_scale", TypeLimits::scale);
    limit(table, "_pg_datetime_precision", TypeLimits::datetimePrecision);
    limit(table, "_pg_interval_type", TypeLimits::intervalType);
    belowDomain(table, "_pg_truetypid", "atttypid", "typbasetype", Types.OID);
    belowDomain(table, "_pg_truetypmod", "atttypmod", "typtypmod", Types.INT4);
  }

  private static void limit(KernelTable table, String name, RowFunction.One<TypeLimits> limit) {
    table.two(
        name + "(oid, integer)",
        (Long oid, Integer modifier) -> limit.apply(new TypeLimits(oid.intValue(), modifier)));
  }

  private static void belowDomain(
      KernelTable table, String name, String ofColumn, String ofDomain, SqlType result) {
    table.two(
        name + "(record, record)",
        (Row attribute, Row type) ->
            "d".equals(field(type, "typtype", Types.CHAR))
                ? field(type, ofDomain, result)
                : field(attribute, ofColumn, result));
  }

  private static @Nullable Object field(Row row, String name, SqlType type) {
    int place = row.names().indexOf(name);
    if (place < 0 || !row.types().get(place).equals(type)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "the arguments must be rows of pg_attribute and pg_type");
    }
    return row.values()[place];
  }
}
