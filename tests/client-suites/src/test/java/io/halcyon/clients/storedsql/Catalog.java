package io.halcyon.clients.storedsql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The user's objects in PostgreSQL, in the order of their creation. Statements and probes are
/// drawn from it, so the test needs no model of DDL. Names are quoted where they must be.
record Catalog(
    List<String> schemas, List<Relation> relations, List<UserType> types, List<Routine> routines) {
  static final long INT = 23;
  static final long TEXT = 25;

  /// @param visible whether the search path finds the object
  record Name(String schema, String local, boolean visible) {
    String qualified() {
      return schema + "." + local;
    }
  }

  record Column(String name, long type, boolean key, boolean generated) {
    Column(String name, long type) {
      this(name, type, false, false);
    }
  }

  /// A table, view, materialized view or composite type.
  ///
  /// @param kind as `pg_class.relkind`
  /// @param filtered whether a publication has a row filter for it
  record Relation(Name name, char kind, long rowType, boolean filtered, List<Column> columns) {
    Optional<Column> key() {
      return columns.stream().filter(Column::key).findFirst();
    }
  }

  /// An enum, which has labels, or a domain, which has a base type.
  record UserType(Name name, long oid, long base, List<String> labels) {}

  /// @param signature the types of the arguments as SQL
  /// @param volatility as `pg_proc.provolatile`
  /// @param outputs the columns of `RETURNS TABLE`
  record Routine(
      Name name,
      long oid,
      String signature,
      List<Long> arguments,
      int defaults,
      char volatility,
      long result,
      boolean set,
      List<String> outputs) {}

  static Catalog of(Database postgres) throws SQLException {
    String schemas =
        "select quote_ident(nspname) from pg_namespace where nspname !~ '^(pg_|information)' order by oid";
    return new Catalog(
        postgres.rows(schemas).stream().map(row -> row[0]).toList(),
        relations(postgres),
        types(postgres),
        routines(postgres));
  }

  /// Returns the relations of some kinds.
  List<Relation> relations(String kinds) {
    return relations.stream().filter(relation -> kinds.indexOf(relation.kind) >= 0).toList();
  }

  List<UserType> enums() {
    return types.stream().filter(type -> type.base == 0).toList();
  }

  List<UserType> domains() {
    return types.stream().filter(type -> type.base != 0).toList();
  }

  Optional<UserType> type(long oid) {
    return types.stream().filter(type -> type.oid == oid).findFirst();
  }

  Optional<Relation> rowType(long oid) {
    return relations.stream().filter(relation -> relation.rowType == oid).findFirst();
  }

  /// Returns the base type of a domain, and any other type as it is.
  long base(long oid) {
    return type(oid).map(UserType::base).filter(base -> base != 0).orElse(oid);
  }

  private static List<Relation> relations(Database postgres) throws SQLException {
    List<String[]> columns =
        postgres.rows(
            """
            select attrelid, quote_ident(attname), atttypid, attgenerated <> '',
              exists (select from pg_index where indrelid = attrelid and indisprimary and indkey[0] = attnum)
            from pg_attribute where attrelid >= 16384 and attnum > 0 and not attisdropped order by attnum
            """);
    List<Relation> relations = new ArrayList<>();
    for (String[] row :
        postgres.rows(
            """
            select relnamespace::regnamespace, quote_ident(relname), pg_table_is_visible(oid) and pg_type_is_visible(reltype),
              oid, relkind, reltype, exists (select from pg_publication_rel where prrelid = c.oid)
            from pg_class c where oid >= 16384 and relkind in ('r', 'v', 'm', 'c') order by oid
            """)) {
      List<Column> own =
          columns.stream()
              .filter(c -> c[0].equals(row[3]))
              .map(c -> new Column(c[1], Long.parseLong(c[2]), c[4].equals("t"), c[3].equals("t")))
              .toList();
      relations.add(
          new Relation(
              name(row), row[4].charAt(0), Long.parseLong(row[5]), row[6].equals("t"), own));
    }
    return relations;
  }

  private static List<UserType> types(Database postgres) throws SQLException {
    return postgres
        .rows(
            """
            select typnamespace::regnamespace, quote_ident(typname), pg_type_is_visible(oid), oid, typbasetype,
              array_to_string(array(select enumlabel from pg_enum where enumtypid = t.oid order by enumsortorder), ' ')
            from pg_type t where oid >= 16384 and typtype in ('e', 'd') order by oid
            """)
        .stream()
        .map(row ->
            new UserType(name(row), Long.parseLong(row[3]), Long.parseLong(row[4]), words(row[5])))
        .toList();
  }

  private static List<Routine> routines(Database postgres) throws SQLException {
    return postgres
        .rows(
            """
            select pronamespace::regnamespace, quote_ident(proname), pg_function_is_visible(oid), oid,
              oidvectortypes(proargtypes), proargtypes, pronargdefaults, provolatile, prorettype, proretset,
              array_to_string(array(select quote_ident(n) from unnest(proargnames, proargmodes) p (n, m) where m = 't'), ' ')
            from pg_proc where oid >= 16384 order by oid
            """)
        .stream()
        .map(row ->
            new Routine(
                name(row),
                Long.parseLong(row[3]),
                row[4],
                words(row[5]).stream().map(Long::valueOf).toList(),
                Integer.parseInt(row[6]),
                row[7].charAt(0),
                Long.parseLong(row[8]),
                row[9].equals("t"),
                words(row[10])))
        .toList();
  }

  private static Name name(String[] row) {
    return new Name(row[0], row[1], row[2].equals("t"));
  }

  private static List<String> words(String text) {
    return Arrays.stream(text.split(" ")).filter(word -> !word.isEmpty()).toList();
  }
}
