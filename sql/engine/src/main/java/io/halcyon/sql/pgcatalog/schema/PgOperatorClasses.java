package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.DeclaredClass;
import io.halcyon.sql.catalog.GistClass;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.pgcatalog.RecordedRows;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `pg_opclass`, `pg_opfamily` and `pg_amop`, and which class each part of an index has. Stateless.
final class PgOperatorClasses {
  private static final long BTREE = 403;
  private static final long GIST = 783;
  private static final long GIN = 2742;

  /// The start of the OID range for extensions' operator classes. Each has its own family with the
  /// same OID.
  private static final long EXTENSIONS_FROM = 14_000;

  private record Entry(
      long oid, long method, String name, long family, int type, boolean isDefault) {}

  /// A lazy holder, loaded on first use, when the system tables are already initialized.
  private static final class LazyEntries {
    static final List<Entry> ALL = load();
  }

  private PgOperatorClasses() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_opclass", (_, _, rows) -> classes(rows)),
        SystemTable.of("pg_catalog.pg_opfamily", (_, _, rows) -> families(rows)),
        SystemTable.of("pg_catalog.pg_amop", (_, _, rows) -> operators(rows)));
  }

  private static List<Entry> load() {
    List<Entry> all = new ArrayList<>();
    for (SystemRow row : RecordedRows.of("pg_opclass").values()) {
      all.add(
          new Entry(
              row.number("oid"),
              row.number("opcmethod"),
              row.text("opcname"),
              row.number("opcfamily"),
              (int) row.number("opcintype"),
              row.is("opcdefault")));
    }
    addOfExtension(all, BTREE, "citext_ops", Types.CITEXT.oid(), true);
    addOfExtension(all, GIN, "gin_trgm_ops", Types.TEXT.oid(), false);
    // The operator classes of btree_gin and btree_gist.
    for (Entry ordered : Lists.filter(all, each -> each.method() == BTREE && each.isDefault())) {
      for (long method : List.of(GIN, GIST)) {
        if (!Lists.any(
            all,
            each -> each.method() == method && each.type() == ordered.type() && each.isDefault())) {
          String name = method == GIST ? gistName(ordered) : ordered.name();
          addOfExtension(all, method, name, ordered.type(), true);
        }
      }
    }
    addOfExtension(all, BTREE, "vector_ops", Types.VECTOR_OID, true);
    for (VectorIndexOptions.Method method : VectorIndexOptions.Method.values()) {
      for (OperatorClass each : Lists.filter(List.of(OperatorClass.values()), method::supports)) {
        addOfExtension(
            all,
            PgRelations.methodNamed(method.sqlName()),
            each.sqlName(),
            Types.VECTOR_OID,
            method.isDefault(each));
      }
    }
    addOfExtension(all, BTREE, "btree_hstore_ops", Types.HSTORE.oid(), true);
    addOfExtension(all, GIN, "gin_hstore_ops", Types.HSTORE.oid(), true);
    addOfExtension(all, BTREE, "ltree_ops", Types.LTREE.oid(), true);
    addOfExtension(all, BTREE, "cube_ops", Types.CUBE.oid(), true);
    addOfExtension(all, GIN, "gin__int_ops", Types.INT4.arrayOid(), false);
    for (GistClass gist : GistClass.ALL) {
      if (!Lists.any(
          all,
          each ->
              each.method() == GIST
                  && (each.name().equals(gist.name())
                      || (gist.isDefault()
                          && each.isDefault()
                          && each.type() == gist.input().oid())))) {
        addOfExtension(all, GIST, gist.name(), gist.input().oid(), gist.isDefault());
      }
    }
    return List.copyOf(all);
  }

  private static String gistName(Entry ordered) {
    return GistClass.ALL.stream()
        .filter(each -> each.isDefault() && each.input().oid() == ordered.type())
        .map(GistClass::name)
        .findFirst()
        .orElse("gist_" + ordered.name());
  }

  private static void addOfExtension(
      List<Entry> all, long method, String name, int type, boolean isDefault) {
    long oid = EXTENSIONS_FROM + all.size();
    all.add(new Entry(oid, method, name, oid, type, isDefault));
  }

  /// Returns the OID of an index part's operator class, or 0 if PostgreSQL has none for its type.
  static long of(TableDescriptor table, IndexDescriptor index, IndexDescriptor.Part part) {
    long method = PgRelations.methodOf(table, index);
    OperatorClass named = part.terms();
    int type = inputType(part.typeIn(table)).oid();
    DeclaredClass declared = part.declared();
    String written = declared == null ? null : declared.className(part.typeIn(table));
    for (Entry each : LazyEntries.ALL) {
      if (each.method() == method && each.name().equals(written)) {
        return each.oid();
      }
    }
    return LazyEntries.ALL.stream()
        .filter(each -> each.method() == method)
        .filter(each ->
            (named == null || named == OperatorClass.SCALAR || type == Types.HSTORE.oid())
                ? each.isDefault() && each.type() == type
                : each.name().equals(named.sqlName()))
        .mapToLong(Entry::oid)
        .findFirst()
        .orElse(0);
  }

  /// Returns the OID of the class that compares a part of a partition key; 0 if there is none.
  static long ofPartitionKey(SqlType type) {
    return LazyEntries.ALL.stream()
        .filter(each ->
            each.method() == BTREE && each.isDefault() && each.type() == inputType(type).oid())
        .mapToLong(Entry::oid)
        .findFirst()
        .orElse(0);
  }

  /// Returns the OID of the operator by which an index compares two types; 0 if there is none.
  static long operator(String symbol, SqlType left, SqlType right) {
    Operator exact = Operators.exact(symbol, inputType(left), inputType(right));
    Operator found =
        exact == null ? Operators.exact(symbol, inputType(left), inputType(left)) : exact;
    return found == null ? 0 : found.id();
  }

  /// Returns the type whose operators a type uses.
  private static SqlType inputType(SqlType type) {
    return switch (type.kind()) {
      case ENUM -> Types.ANYENUM;
      case RANGE -> Types.ANYRANGE;
      case MULTIRANGE -> Types.ANYMULTIRANGE;
      case COMPOSITE -> Types.RECORD;
      case BASE, DOMAIN, PSEUDO -> {
        if (type.isArray()) {
          yield Types.ANYARRAY;
        }
        yield Types.namesObjects(type)
            ? Types.OID
            : Map.of(Types.VARCHAR, Types.TEXT, Types.CIDR, Types.INET).getOrDefault(type, type);
      }
    };
  }

  private static void classes(SystemRows rows) {
    for (Entry each : LazyEntries.ALL) {
      var _ =
          rows.next()
              .set("oid", each.oid())
              .set("opcmethod", each.method())
              .set("opcname", each.name())
              .set("opcnamespace", SystemOids.PG_CATALOG)
              .set("opcowner", SystemOids.OWNER)
              .set("opcfamily", each.family())
              .set("opcintype", each.type())
              .set("opcdefault", each.isDefault())
              .set("opckeytype", 0)
              .copy(RecordedRows.find("pg_opclass", each.oid()));
    }
  }

  private static void families(SystemRows rows) {
    Set<Long> seen = new HashSet<>();
    for (Entry each : LazyEntries.ALL) {
      if (seen.add(each.family())) {
        var _ =
            rows.next()
                .set("oid", each.family())
                .set("opfmethod", each.method())
                .set("opfname", each.name())
                .set("opfnamespace", SystemOids.PG_CATALOG)
                .set("opfowner", SystemOids.OWNER)
                .copy(RecordedRows.find("pg_opfamily", each.family()));
      }
    }
  }

  private static void operators(SystemRows rows) {
    for (SystemRow row : RecordedRows.of("pg_amop").values()) {
      Operator operator = Operators.find((int) row.number("amopopr"));
      Function function = operator == null ? null : Functions.find(operator.function());
      if (function != null && Kernels.has(function)) {
        var _ = rows.next().copy(row);
      }
    }
  }
}
