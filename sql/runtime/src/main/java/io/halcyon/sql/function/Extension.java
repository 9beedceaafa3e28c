package io.halcyon.sql.function;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.CatalogResource;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL extensions that are built in. They are always available, in any schema
/// (docs/internals/catalog-and-ddl.md#types). Their catalog entries are in `extension-….tsv`.
public enum Extension {
  AMCHECK("amcheck", "1.3", "functions for verifying relation integrity"),
  PGCRYPTO("pgcrypto", "1.3", "cryptographic functions"),
  PLPGSQL("plpgsql", "1.0", "PL/pgSQL procedural language"),
  UUID_OSSP("uuid-ossp", "1.1", "generate universally unique identifiers (UUIDs)"),
  PG_TRGM("pg_trgm", "1.6", "text similarity measurement and index searching based on trigrams"),
  BTREE_GIN("btree_gin", "1.3", "support for indexing common datatypes in GIN"),
  CITEXT("citext", "1.6", "data type for case-insensitive character strings"),
  BTREE_GIST("btree_gist", "1.7", "support for indexing common datatypes in GiST"),
  VECTOR("vector", "0.8.1", "vector data type and ivfflat and hnsw access methods"),
  HSTORE("hstore", "1.8", "data type for storing sets of (key, value) pairs"),
  UNACCENT("unaccent", "1.1", "text search dictionary that removes accents"),
  FUZZYSTRMATCH("fuzzystrmatch", "1.1", "determine similarities and distance between strings"),
  PG_STAT_STATEMENTS(
      "pg_stat_statements",
      "1.10",
      "track planning and execution statistics of all SQL statements executed"),
  LTREE("ltree", "1.2", "data type for hierarchical tree-like structures"),
  INTARRAY("intarray", "1.5", "functions, operators, and index support for 1-D arrays of integers"),
  CUBE("cube", "1.5", "data type for multidimensional cubes"),
  EARTHDISTANCE(
      "earthdistance", "1.1", "calculate great-circle distances on the surface of the Earth"),
  /// Must be created, because it has tables: see `sql.catalog.CronObjects`.
  PG_CRON("pg_cron", "1.6", "Job scheduler for PostgreSQL"),
  /// Has no objects. Its settings apply whether or not it is created.
  PGAUDIT("pgaudit", "1.7", "audit records of reads and writes");

  /// The OIDs of extension types, functions and operators lie between those of PostgreSQL's own
  /// objects and those of user-defined objects.
  private static final int OIDS_FROM = 15_000;

  private static final int OIDS_UNTIL = 16_384;

  /// The extensions themselves have high OIDs, because `pg_dump` skips objects with system OIDs.
  private static final int OWN_OIDS_FROM = 2_000_000_000;

  // PostgreSQL has gen_random_uuid both in core and in pgcrypto.
  private static final Set<String> FUNCTIONS =
      Stream.concat(
              CatalogResource.rows("extension-functions").stream()
                  // The functions of citext and vector share names with core or user-defined
                  // functions.
                  .filter(row -> !row[8].contains(Integer.toString(Types.CITEXT.oid())))
                  .filter(row -> !row[8].contains(Integer.toString(Types.VECTOR_OID)))
                  .map(row -> row[1]),
              Stream.of("gen_random_uuid"))
          .collect(Collectors.toUnmodifiableSet());

  /// Each extension has contiguous ranges of OIDs in `extension-functions.tsv`.
  private static final NavigableMap<Integer, Extension> BY_FIRST_FUNCTION =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry(15_100, HSTORE),
              Map.entry(15_200, UNACCENT),
              Map.entry(15_210, FUZZYSTRMATCH),
              Map.entry(15_250, PGCRYPTO),
              Map.entry(15_270, LTREE),
              Map.entry(15_340, INTARRAY),
              Map.entry(15_370, BTREE_GIST),
              Map.entry(15_390, EARTHDISTANCE),
              Map.entry(15_420, CUBE),
              Map.entry(15_700, VECTOR),
              Map.entry(16_000, AMCHECK),
              Map.entry(16_001, UUID_OSSP),
              Map.entry(16_011, PGCRYPTO),
              Map.entry(16_019, PG_TRGM),
              Map.entry(16_200, CITEXT),
              Map.entry(16_300, PG_STAT_STATEMENTS),
              Map.entry(16_350, PG_CRON)));

  private final String sqlName;
  private final String version;
  private final String comment;

  Extension(String sqlName, String version, String comment) {
    this.sqlName = sqlName;
    this.version = version;
    this.comment = comment;
  }

  public static Optional<Extension> named(String sqlName) {
    return Arrays.stream(values()).filter(each -> each.sqlName.equals(sqlName)).findFirst();
  }

  /// Returns whether any extension has a function with this name.
  public static boolean hasFunction(String name) {
    return FUNCTIONS.contains(name);
  }

  /// Returns whether any extension has a view with this name.
  public static boolean hasView(String name) {
    return name.equals("pg_stat_statements") || name.equals("pg_stat_statements_info");
  }

  /// Returns the extension of a function; null for core and user-defined functions.
  public static @Nullable Extension of(Function function) {
    Map.Entry<Integer, Extension> first = BY_FIRST_FUNCTION.floorEntry(function.id());
    return first == null || function.isOfUsers() || function.id() >= OIDS_UNTIL
        ? null
        : first.getValue();
  }

  /// Returns the extension that provides all built-in functions with a name; null if there is none.
  public static @Nullable Extension ofFunctions(String name) {
    List<Function> all = Functions.named(name);
    return all.isEmpty() || Lists.any(all, each -> of(each) == null) ? null : of(all.getFirst());
  }

  /// Returns whether a function is among those of `pgcrypto` for passwords and encryption.
  public static boolean isPasswordOrCipher(Function function) {
    return function.id() >= 15_100 && function.id() < 15_270 && of(function) == PGCRYPTO;
  }

  /// Returns whether a function came with cluster version 17, so that a user's may predate it.
  public static boolean needsVersion17(Function function) {
    return function.id() >= 15_270 && function.id() < 15_500;
  }

  /// Returns whether a type came with cluster version 17, so that a user's may predate it.
  public static boolean needsVersion17(int type) {
    return type >= Types.LTREE.oid() && type <= Types.EARTH.declaredOid();
  }

  /// Returns the extension functions with a name.
  public static List<Function> overloads(String name) {
    return Lists.filter(Functions.named(name), each -> of(each) != null);
  }

  /// Returns the extension of a built-in operator; null for core operators.
  public static @Nullable Extension of(Operator operator) {
    Function function = has(operator) ? Functions.find(operator.function()) : null;
    return function == null ? null : of(function);
  }

  /// Returns whether an operator belongs to an extension.
  public static boolean has(Operator operator) {
    return operator.id() >= OIDS_FROM;
  }

  /// Returns whether a built-in type belongs to an extension.
  public static boolean has(SqlType type) {
    return type.oid() >= OIDS_FROM && Types.find(type.oid()) != null;
  }

  /// Returns the extension that {@linkplain #has(SqlType) has} a type.
  public static Extension of(SqlType type) {
    return switch (elementName(type)) {
      case "lquery", "ltxtquery" -> LTREE;
      case "query_int" -> INTARRAY;
      case "cube" -> Types.isEarth(type) ? EARTHDISTANCE : CUBE;
      case String name -> named(name).orElseThrow();
    };
  }

  private static String elementName(SqlType type) {
    return (type.isArray() ? Types.elementOf(type) : type).name();
  }

  @SuppressWarnings("EnumOrdinal") // the OID is never stored
  public int oid() {
    return (this == PLPGSQL ? OIDS_FROM : OWN_OIDS_FROM) + ordinal();
  }

  public String sqlName() {
    return sqlName;
  }

  /// Returns the version that PostgreSQL 15 has.
  public String version() {
    return version;
  }

  public String comment() {
    return comment;
  }
}
