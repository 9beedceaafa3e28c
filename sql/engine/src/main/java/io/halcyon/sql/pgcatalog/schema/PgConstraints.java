package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint.ActionKind;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.Deferrable;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.ConstraintDeparser;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.ExpressionDeparser;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// `pg_index` and `pg_constraint`. Stateless.
final class PgConstraints {

  private PgConstraints() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_index", PgConstraints::indexes),
        SystemTable.of("pg_catalog.pg_constraint", PgConstraints::constraints));
  }

  private static void indexes(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (TableDescriptor table : rows.wantedTables(catalog, "indrelid")) {
      DdlDeparser.visibleIndexes(table)
          .forEach(index ->
              index(
                  rows,
                  table,
                  index,
                  text ->
                      ExpressionDeparser.deparseParenthesized(
                          text, table, session.searchPath(), catalog)));
    }
  }

  private static void index(
      SystemRows rows, TableDescriptor table, IndexDescriptor index, UnaryOperator<String> shown) {
    List<Integer> columns =
        new ArrayList<>(Lists.map(index.written(), IndexDescriptor.Part::column));
    columns.addAll(index.include());
    List<Integer> options =
        index.written().stream()
            .map(part -> (part.descending() ? 1 : 0) + (part.nullsFirst() ? 2 : 0))
            .toList();
    List<Long> collations = index.written().stream().map(part -> collation(table, part)).toList();
    List<String> expressions =
        index.written().stream()
            .map(IndexDescriptor.Part::expression)
            .filter(Objects::nonNull)
            .map(shown)
            .toList();
    var _ =
        rows.next()
            .set("indexrelid", index.id())
            .set("indrelid", table.id())
            .set("indnatts", columns.size())
            .set("indnkeyatts", index.parts().size())
            .set("indisunique", index.unique())
            .set("indnullsnotdistinct", index.nullsNotDistinct())
            .set("indisprimary", index.primary())
            // pg_dump would omit an index that only waits for its rebuild.
            .set("indisvalid", index.isPublic() || !table.partitioned())
            .set("indkey", vector(Types.INT2, columns))
            .set("indoption", vector(Types.INT2, options))
            .set("indcollation", vector(Types.OID, collations))
            .set(
                "indclass",
                vector(
                    Types.OID,
                    Lists.map(index.written(), part -> PgOperatorClasses.of(table, index, part))))
            .set("indexprs", expressions.isEmpty() ? null : String.join(", ", expressions))
            .set("indpred", index.predicate() == null ? null : shown.apply(index.predicate()))
            .set("indimmediate", !index.deferrable())
            .all(true, "indisready", "indislive")
            .set("indisexclusion", index.excludes())
            .set("indisreplident", index.id() == table.replication().index())
            .all(false, "indisclustered", "indcheckxmin");
  }

  static long collation(TableDescriptor table, IndexDescriptor.Part part) {
    return part.typeIn(table).collationOid();
  }

  /// Returns an `int2vector` or `oidvector`, whose lower bound is 0.
  static SqlArray vector(SqlType type, List<? extends Object> values) {
    return values.isEmpty()
        ? SqlArray.empty(type)
        : new SqlArray(type, new int[] {values.size()}, new int[] {0}, values.toArray());
  }

  private static SqlArray numbers(List<Integer> numbers) {
    return SqlArray.of(Types.INT2, numbers);
  }

  private static void constraints(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor :
        rows.wanted(
            catalog.all(), "conrelid", each -> each instanceof TableDescriptor ? each.id() : 0)) {
      if (descriptor instanceof DomainDescriptor domain) {
        for (CheckDescriptor check : domain.checks()) {
          constraint(rows, check.id(), check.name(), "c", domain.schema(), 0);
          var _ =
              rows.set("contypid", domain.id())
                  .set(
                      "conbin",
                      "("
                          + ConstraintDeparser.domainCheck(
                              domain, check, session.searchPath(), catalog)
                          + ")");
        }
      }
      if (!(descriptor instanceof TableDescriptor table)) {
        continue;
      }
      for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
        if (index.constraint()) {
          String type = index.primary() ? "p" : index.excludes() ? "x" : "u";
          constraint(rows, ConstraintDeparser.constraintId(index), index.name(), type, table);
          PgPartitions.ofConstraint(rows, table, index.name(), catalog);
          var _ =
              rows.set("conindid", index.id())
                  .set("conexclop", index.excludes() ? exclusionOperators(table, index) : null)
                  .set("conkey", numbers(Lists.map(index.written(), IndexDescriptor.Part::column)));
          deferral(rows, index);
        }
      }
      for (TriggerDescriptor trigger :
          Lists.filter(table.triggers(), TriggerDescriptor::constraint)) {
        constraint(rows, trigger.id(), trigger.name(), "t", table);
        deferral(rows, trigger);
      }
      for (CheckDescriptor check : table.checks()) {
        constraint(rows, check.id(), check.name(), "c", table);
        PgPartitions.ofConstraint(rows, table, check.name(), catalog);
        List<Integer> columns = check.columns();
        var _ =
            rows.set(
                    "conbin",
                    ExpressionDeparser.deparseParenthesized(
                        check.condition(), table, session.searchPath(), catalog))
                .set("convalidated", check.validated())
                .set("conkey", columns == null ? null : numbers(columns));
      }
      for (ForeignKeyDescriptor key : table.foreignKeys()) {
        constraint(rows, key.id(), key.name(), "f", table);
        PgPartitions.ofConstraint(rows, table, key.name(), catalog);
        foreignKey(rows, key, catalog);
        equalities(rows, table, key, catalog);
        deferral(rows, key);
      }
    }
  }

  private static void constraint(
      SystemRows rows, int id, String name, String type, TableDescriptor table) {
    constraint(rows, id, name, type, table.schema(), table.id());
  }

  private static void constraint(
      SystemRows rows, int id, String name, String type, int schema, int table) {
    var _ =
        rows.next()
            .set("oid", id)
            .set("conname", name)
            .set("connamespace", schema)
            .set("contype", type)
            .set("convalidated", true)
            .set("conrelid", table)
            .all(0, "contypid", "conindid", "conparentid", "confrelid", "coninhcount")
            .all(" ", "confupdtype", "confdeltype", "confmatchtype")
            .all(false, "condeferrable", "condeferred")
            .set("conislocal", true)
            .set("connoinherit", !type.equals("c"));
  }

  private static void deferral(SystemRows rows, Deferrable constraint) {
    var _ =
        rows.set("condeferrable", constraint.deferrable())
            .set("condeferred", constraint.initiallyDeferred());
  }

  private static void foreignKey(
      SystemRows rows, ForeignKeyDescriptor key, CatalogSnapshot catalog) {
    IndexDescriptor index = catalog.table(key.table()).indexNumbered(key.index());
    List<Integer> set = key.setColumns();
    var _ =
        rows.set("conindid", index == null ? 0 : index.id())
            .set("conkey", numbers(key.columns()))
            .set("convalidated", key.validated())
            .set("confrelid", key.table())
            .set("confupdtype", action(key.onUpdate()))
            .set("confdeltype", action(key.onDelete()))
            .set("confmatchtype", key.matchFull() ? "f" : "s")
            .set("confkey", numbers(key.referenced()))
            .set("confdelsetcols", set.isEmpty() ? null : numbers(set));
  }

  private static SqlArray exclusionOperators(TableDescriptor table, IndexDescriptor index) {
    return SqlArray.of(
        Types.OID,
        Lists.map(
            index.written(),
            part ->
                PgOperatorClasses.operator(
                    part.operator().symbol(), part.typeIn(table), part.typeIn(table))));
  }

  private static void equalities(
      SystemRows rows, TableDescriptor table, ForeignKeyDescriptor key, CatalogSnapshot catalog) {
    List<SqlType> child = Lists.map(key.columns(), id -> table.columnById(id).sqlType());
    List<SqlType> parent =
        Lists.map(key.referenced(), id -> catalog.table(key.table()).columnById(id).sqlType());
    var _ =
        rows.set("conpfeqop", equalities(parent, child))
            .set("conppeqop", equalities(parent, parent))
            .set("conffeqop", equalities(child, child));
  }

  private static SqlArray equalities(List<SqlType> left, List<SqlType> right) {
    return SqlArray.of(
        Types.OID,
        IntStream.range(0, left.size())
            .mapToObj(i -> PgOperatorClasses.operator("=", left.get(i), right.get(i)))
            .toList());
  }

  private static String action(ActionKind action) {
    return switch (action) {
      case NO_ACTION -> "a";
      case RESTRICT -> "r";
      case CASCADE -> "c";
      case SET_NULL -> "n";
      case SET_DEFAULT -> "d";
    };
  }
}
