package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.RowIdentifiers;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.CatalogResource;
import io.halcyon.sql.type.Types;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Binds `ctid`, `xmin` and `xmax`, which are read from a row's stored value. Scans normally have
/// no column for that value, and their widths are fixed before expressions are bound. The rare
/// statement that references one is therefore bound a second time, with the stored values. One
/// instance per binding.
///
/// The rows of system catalogs are computed. Their `xmin` is the version of the whole catalog.
final class SystemColumns {
  private static final Set<String> REFUSED = Set.of("cmin", "cmax");
  private static final String CTID = "ctid";
  private static final Map<String, Function> VERSIONS =
      Map.of("xmin", reader("xmin"), "xmax", reader("xmax"));

  private static final Function CATALOG_VERSION =
      Function.internal(
          "xmin", "catalog_xmin", true, Function.Volatility.STABLE, List.of(Types.OID));

  /// The system tables whose rows change only with the catalog's version.
  private static final Set<Long> CATALOGS =
      CatalogResource.rows("relations").stream()
          .filter(row -> row[3].equals("r") && !row[2].matches("pg_statistic|pg_subscription_rel"))
          .map(row -> Long.valueOf(row[0]))
          .collect(Collectors.toUnmodifiableSet());

  private final boolean available;
  private boolean missed;
  private boolean used;

  /// @param available whether scans have the stored values
  SystemColumns(boolean available) {
    this.available = available;
  }

  private static Function reader(String name) {
    return Function.internal(
        name, "row_" + name, true, Function.Volatility.STABLE, List.of(Types.OID, Types.BYTEA));
  }

  /// Binds a statement, and binds it again if it needs the stored values.
  static <T> T asNeeded(java.util.function.Function<SystemColumns, T> binding) {
    SystemColumns without = new SystemColumns(false);
    try {
      return binding.apply(without);
    } catch (SqlError e) {
      if (!without.missed) {
        throw e;
      }
      return binding.apply(new SystemColumns(true));
    }
  }

  static boolean has(String name) {
    return name.equals(CTID) || VERSIONS.containsKey(name) || REFUSED.contains(name);
  }

  /// Returns the relation to scan, with the stored value column if that is enabled.
  RelationDescriptor scanned(RelationDescriptor relation) {
    return available && relation.definition() == null && !relation.kind().computed()
        ? relation.withStoredValues()
        : relation;
  }

  /// The position of a table's columns, followed by its stored value, in the input of a query.
  ///
  /// @param item the name of the `FROM` item
  record StoredRow(RelationDescriptor table, int first, String item) {
    BoundExpression value(Position at) {
      return new BoundExpression.Column(
          at, Types.BYTEA, -1, 0, first + table.columns().size(), item, "*");
    }

    /// Returns columns that include the key of any row. The partitions of a table without a primary
    /// key may each have their own.
    Map<String, BoundExpression> keyColumns(Position at) {
      Map<String, BoundExpression> found = new LinkedHashMap<>();
      for (int i = 0; i < table.columns().size(); i++) {
        RelationDescriptor.Column column = table.columns().get(i);
        boolean hiddenKey =
            column.hidden()
                && column.type().equals(Types.UUID)
                && (column.notNull() || table.partitioned());
        boolean wanted =
            table.key().isEmpty()
                ? hiddenKey || (!column.hidden() && table.partitioned())
                : table.key().contains(i);
        if (wanted) {
          found.put(
              column.hidden() ? "" : column.name(),
              new BoundExpression.Column(
                  at, column.type(), column.modifier(), 0, first + i, item, CTID));
        }
      }
      return found;
    }
  }

  /// Returns the value of a system column.
  ///
  /// @param row null if the stored value is not available
  BoundExpression read(
      String name, long table, BoundExpression tableOid, @Nullable StoredRow row, Position at) {
    if (REFUSED.contains(name)) {
      throw SqlError.unsupported("system column \"%s\"".formatted(name), at)
          .withHint("Identify a row by its primary key, and its version by xmin.");
    }
    used = true;
    if (name.equals("xmin") && CATALOGS.contains(table)) {
      return new BoundExpression.Call(at, CATALOG_VERSION, Types.XID, -1, List.of(tableOid), false);
    }
    if (row == null) {
      missed = true;
      throw SqlError.unsupported("system column \"%s\" in this position".formatted(name), at);
    }
    Function reader = VERSIONS.get(name);
    return reader == null
        ? RowIdentifiers.of(tableOid, row.value(at), row.keyColumns(at))
        : new BoundExpression.Call(
            at, reader, Types.XID, -1, List.of(tableOid, row.value(at)), false);
  }

  /// Refuses an operation that takes `xmin` for a transaction ID, because its result would be
  /// arbitrary. Stored SQL of earlier releases must still bind.
  void requireUseAsVersion(BoundExpression bound) {
    if (!used || bound.at().stored()) {
      return;
    }
    List<BoundExpression> operands = BoundTrees.children(bound);
    List<Function> functions = BoundTrees.functions(bound);
    if (bound instanceof BoundExpression.And || bound instanceof BoundExpression.Or) {
      // `IN` becomes several comparisons.
      operands.forEach(this::requireUseAsVersion);
    } else if (Lists.any(functions, each -> each.implementation().equals("xid_age"))
        && calls(bound, "row_xmin")) {
      throw notAnId("the age of a row's xmin", bound);
    } else if (!functions.isEmpty()
        && bound.type().equals(Types.BOOL)
        && Lists.any(operands, each -> isVersion(each) && !isId(each))
        && Lists.any(operands, each -> isId(each) && !isVersion(each))) {
      throw notAnId("comparing xmin with a transaction ID", bound);
    }
  }

  private static boolean isVersion(BoundExpression value) {
    return calls(value, "row_xmin") || calls(value, CATALOG_VERSION.implementation());
  }

  private static boolean isId(BoundExpression value) {
    return calls(value, "pg_current_xact_id") || calls(value, "pg_current_xact_id_if_assigned");
  }

  private static boolean calls(BoundExpression value, String implementation) {
    return BoundTrees.find(
            value,
            BoundExpression.Call.class,
            call -> call.function().implementation().equals(implementation))
        != null;
  }

  private static SqlError notAnId(String what, BoundExpression bound) {
    return SqlError.unsupported(what, bound.at())
        .withDetail("xmin is a version of the row, not the ID of the transaction that wrote it.")
        .withHint("Store pg_current_xact_id() in a column.");
  }
}
