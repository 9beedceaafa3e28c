package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Produces `pg_stats`, the statistics that `ANALYZE` collects. Stateless.
final class PgStatistics {
  private PgStatistics() {}

  static List<SystemTable> tables() {
    return List.of(SystemTable.of("pg_catalog.pg_stats", PgStatistics::columns));
  }

  /// Statistics contain row values, so only columns that the user may read are listed.
  private static void columns(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    for (Descriptor descriptor : catalog.all()) {
      TableStatistics known = session.services().inspection().statistics(descriptor.id());
      if (known != null
          && descriptor instanceof TableDescriptor table
          && !user.isSubjectToPoliciesOf(table)
          && user.hasPrivilege(Privilege.USAGE, table.schema())
          && user.hasAnyColumnPrivilege(Privilege.SELECT, table.id())) {
        for (ColumnDescriptor column : DdlDeparser.visibleColumns(table)) {
          ColumnStatistics found = known.columns().get(column.id());
          if (found != null
              && found.type().equals(column.sqlType())
              && user.hasColumnPrivilege(Privilege.SELECT, table.id(), column.id())) {
            var _ =
                rows.next()
                    .set("schemaname", catalog.schemaName(table.schema()))
                    .set("tablename", table.name())
                    .set("attname", column.name())
                    .set("inherited", table.partitioned());
            spread(found, known.rows(), column.sqlType(), session, rows);
          }
        }
      }
    }
  }

  private static void spread(
      ColumnStatistics found, long count, SqlType type, SessionContext session, SystemRows rows) {
    // As in PostgreSQL, a negative fraction means that the count is expected to grow with the
    // table.
    double distinct =
        found.distinct() > count / 10.0 ? -found.distinct() / count : found.distinct();
    UnaryOperator<Object> text = value -> TextFormats.write(type, value, session);
    var _ =
        rows.set("null_frac", real(found.nullFraction()))
            .set("n_distinct", real(distinct))
            .set("most_common_vals", array(Types.TEXT, found.mostCommon().stream().map(text)))
            .set(
                "most_common_freqs",
                array(Types.FLOAT4, found.frequencies().stream().map(PgStatistics::real)))
            .set("histogram_bounds", array(Types.TEXT, found.histogram().stream().map(text)));
  }

  private static double real(double value) {
    return (float) value;
  }

  private static @Nullable SqlArray array(SqlType type, Stream<?> values) {
    Object[] elements = values.toArray();
    return elements.length == 0 ? null : SqlArray.of(type, elements);
  }
}
