package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.pgcatalog.RecordedRows;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import org.jspecify.annotations.Nullable;

/// `pg_range`, and the operator classes of subtypes. Stateless.
public final class PgRanges {
  private static final long BTREE = 403;

  private PgRanges() {}

  static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RangeType type : RangeType.BUILT_IN) {
      var _ =
          row(rows, type)
              .set("rngcollation", 0)
              .copy(RecordedRows.find("pg_range", type.range().oid()));
    }
    for (RangeDescriptor range : catalog.ofKind(RangeDescriptor.class)) {
      SqlType subtype = catalog.type(range.subtype()).collated(range.collation());
      String named = range.operatorClass();
      var _ =
          row(rows, RangeType.of(catalog.type(range.id())))
              .set("rngcollation", subtype.collationOid())
              .set(
                  "rngsubopc",
                  named == null
                      ? PgOperatorClasses.ofPartitionKey(subtype)
                      : find(named, catalog).number("oid"))
              .set("rngcanonical", 0)
              .set("rngsubdiff", range.difference());
    }
  }

  private static SystemRows row(SystemRows rows, RangeType type) {
    return rows.next()
        .set("rngtypid", type.range().oid())
        .set("rngsubtype", type.subtype().declaredOid())
        .set("rngmultitypid", type.multirange().oid());
  }

  /// Returns the operator class to store for a new range type; null for the subtype's default.
  ///
  /// @param named null if the statement names none
  /// @throws SqlError if the class cannot order the subtype
  public static @Nullable String operatorClass(
      @Nullable String named, SqlType subtype, CatalogSnapshot catalog) {
    long usual = Order.exists(subtype) ? PgOperatorClasses.ofPartitionKey(subtype) : 0;
    if (named == null && usual == 0) {
      throw new SqlError(
              SqlState.UNDEFINED_OBJECT,
              "data type %s has no default operator class for access method \"btree\""
                  .formatted(subtype))
          .withHint(
              "You must specify an operator class for the range type or define a default operator class for the subtype.");
    }
    if (named == null) {
      return null;
    }
    SystemRow found = find(named, catalog);
    if (found.number("oid") == usual) {
      return null;
    }
    SqlType input = Types.byOid((int) found.number("opcintype"));
    if (!Casts.binaryCoercible(subtype, input)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "operator class \"%s\" does not accept data type %s".formatted(named, subtype));
    }
    // Only the classes with the subtype's own equality are implemented.
    if (subtype.is(Types.CITEXT)
        || subtype.is(Types.BPCHAR) != input.is(Types.BPCHAR)
        || subtype.category() != input.category()) {
      throw SqlError.unsupported(
          "operator class \"%s\" for a range over %s".formatted(named, subtype));
    }
    return named;
  }

  private static SystemRow find(String name, CatalogSnapshot catalog) {
    return SystemRow.of("pg_opclass", catalog, SessionContext.FOR_TEXTS).stream()
        .filter(row -> row.number("opcmethod") == BTREE && row.text("opcname").equals(name))
        .findFirst()
        .orElseThrow(() ->
            new SqlError(
                SqlState.UNDEFINED_OBJECT,
                "operator class \"%s\" does not exist for access method \"btree\""
                    .formatted(name)));
  }
}
