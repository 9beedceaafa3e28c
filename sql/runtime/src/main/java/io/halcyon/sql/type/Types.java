package io.halcyon.sql.type;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The built-in types. Immutable.
public final class Types {
  public static final int BOOL_OID = 16;
  public static final int INT8_OID = 20;
  public static final int INT2_OID = 21;
  public static final int INT4_OID = 23;
  public static final int XID8_OID = 5069;
  public static final int FLOAT4_OID = 700;
  public static final int FLOAT8_OID = 701;
  public static final int MONEY_OID = 790;
  public static final int BPCHAR_OID = 1042;
  public static final int VARCHAR_OID = 1043;
  public static final int DATE_OID = 1082;
  public static final int TIME_OID = 1083;
  public static final int TIMESTAMP_OID = 1114;
  public static final int TIMESTAMPTZ_OID = 1184;
  public static final int INTERVAL_OID = 1186;
  public static final int TIMETZ_OID = 1266;
  public static final int BIT_OID = 1560;
  public static final int VARBIT_OID = 1562;
  public static final int VECTOR_OID = 15_600;
  public static final int NUMERIC_OID = 1700;

  private static final Map<Integer, SqlType> BY_OID = new HashMap<>();
  private static final Map<String, SqlType> BY_NAME = new HashMap<>();

  static {
    for (String[] row : CatalogResource.withExtensions("types")) {
      SqlType type = parse(row);
      BY_OID.put(type.oid(), type);
      BY_NAME.put(type.name(), type);
    }
  }

  public static final SqlType BOOL = named("bool");
  public static final SqlType BYTEA = named("bytea");
  public static final SqlType CHAR = named("char");
  public static final SqlType NAME = named("name");
  public static final SqlType INT8 = named("int8");
  public static final SqlType INT2 = named("int2");
  public static final SqlType INT4 = named("int4");
  public static final SqlType TEXT = named("text");
  public static final SqlType OID = named("oid");
  public static final SqlType LSN = named("pg_lsn");

  public static final SqlType TID = named("tid");
  public static final SqlType XID = named("xid");
  public static final SqlType JSON = named("json");
  public static final SqlType JSONB = named("jsonb");
  public static final SqlType JSONPATH = named("jsonpath");
  public static final SqlType FLOAT4 = named("float4");
  public static final SqlType FLOAT8 = named("float8");
  public static final SqlType UNKNOWN = named("unknown");
  public static final SqlType REFCURSOR = named("refcursor");
  public static final SqlType REGCLASS = named("regclass");
  public static final SqlType BPCHAR = named("bpchar");
  public static final SqlType VARCHAR = named("varchar");
  public static final SqlType DATE = named("date");
  public static final SqlType TIME = named("time");
  public static final SqlType TIMESTAMP = named("timestamp");
  public static final SqlType TIMESTAMPTZ = named("timestamptz");
  public static final SqlType INTERVAL = named("interval");
  public static final SqlType TIMETZ = named("timetz");
  public static final SqlType BIT = named("bit");
  public static final SqlType VARBIT = named("varbit");
  public static final SqlType VECTOR = named("vector");
  public static final SqlType NUMERIC = named("numeric");
  public static final SqlType UUID = named("uuid");
  public static final SqlType INET = named("inet");
  public static final SqlType CIDR = named("cidr");
  public static final SqlType POINT = named("point");

  /// Its values are numbers of cents.
  public static final SqlType MONEY = named("money");

  /// Its values are the six bytes of the address.
  public static final SqlType MACADDR = named("macaddr");

  /// Its values are the eight bytes of the address.
  public static final SqlType MACADDR8 = named("macaddr8");

  /// Its values are well-formed texts, as they were written.
  public static final SqlType XML = named("xml");

  public static final SqlType TSVECTOR = named("tsvector");
  public static final SqlType TSQUERY = named("tsquery");
  public static final SqlType CITEXT = named("citext");

  /// Its values are JSON objects of strings and nulls, whose keys have the same order.
  public static final SqlType HSTORE = named("hstore");

  /// Its values are strings.
  public static final SqlType LTREE = named("ltree");

  public static final SqlType LQUERY = named("lquery");
  public static final SqlType LTXTQUERY = named("ltxtquery");
  public static final SqlType QUERY_INT = named("query_int");
  public static final SqlType CUBE = named("cube");

  /// The only built-in domain: the points on the Earth's surface.
  public static final SqlType EARTH =
      CUBE.declaredAs(
          new Domain(
              15_530,
              "public",
              "earth",
              -1,
              false,
              null,
              List.of(
                  new Domain.Check("not_3d", "cube_dim(VALUE) <= 3"),
                  new Domain.Check("not_point", "cube_is_point(VALUE)"),
                  new Domain.Check(
                      "on_surface", "abs(cube_distance(VALUE, '(0)') / earth() - 1) < 1e-6")),
              null));

  public static final SqlType RECORD = named("record");
  public static final SqlType VOID = named("void");
  public static final SqlType TRIGGER = named("trigger");
  public static final SqlType ANY = named("any");
  public static final SqlType ANYARRAY = named("anyarray");
  public static final SqlType ANYELEMENT = named("anyelement");
  public static final SqlType ANYNONARRAY = named("anynonarray");
  public static final SqlType ANYENUM = named("anyenum");
  public static final SqlType ANYRANGE = named("anyrange");
  public static final SqlType ANYMULTIRANGE = named("anymultirange");
  public static final SqlType ANYCOMPATIBLE = named("anycompatible");
  public static final SqlType ANYCOMPATIBLEARRAY = named("anycompatiblearray");
  public static final SqlType ANYCOMPATIBLENONARRAY = named("anycompatiblenonarray");
  public static final SqlType ANYCOMPATIBLERANGE = named("anycompatiblerange");
  public static final SqlType ANYCOMPATIBLEMULTIRANGE = named("anycompatiblemultirange");
  public static final SqlType INT2VECTOR = named("int2vector");
  public static final SqlType OIDVECTOR = named("oidvector");
  public static final SqlType REGTYPE = named("regtype");

  private Types() {}

  /// Returns whether a type is `int2vector` or `oidvector`: an array whose first element has the
  /// number 0.
  public static boolean isVector(SqlType type) {
    return type.equals(INT2VECTOR) || type.equals(OIDVECTOR);
  }

  /// Returns whether an array of a type's values has one dimension more than they have. Vectors are
  /// elements of their arrays instead.
  public static boolean isSubarray(SqlType type) {
    return type.isArray() && !isVector(type);
  }

  /// Returns whether a type is `inet` or `cidr`.
  public static boolean isNetwork(SqlType type) {
    return type.equals(INET) || type.equals(CIDR);
  }

  /// Returns whether a type is `macaddr` or `macaddr8`.
  public static boolean isMacAddress(SqlType type) {
    return type.equals(MACADDR) || type.equals(MACADDR8);
  }

  /// Returns a built-in type by its name in `pg_type`, or null.
  public static @Nullable SqlType find(String name) {
    return BY_NAME.get(name);
  }

  /// Returns a built-in type by its OID, or null.
  public static @Nullable SqlType find(int oid) {
    return BY_OID.get(oid);
  }

  /// Like {@link #find(int)}, but also finds the built-in domain.
  public static @Nullable SqlType findDeclared(int oid) {
    return oid == EARTH.declaredOid() ? EARTH : find(oid);
  }

  /// Like {@link #find(String)}, but also finds the built-in domain.
  public static @Nullable SqlType findDeclared(String name) {
    return name.equals("earth") ? EARTH : find(name);
  }

  public static boolean isEarth(SqlType type) {
    return type.declaredOid() == EARTH.declaredOid();
  }

  /// Returns a built-in type that is known to exist.
  public static SqlType byOid(int oid) {
    return Objects.requireNonNull(BY_OID.get(oid), () -> "no built-in type has OID " + oid);
  }

  /// Returns all built-in types.
  public static List<SqlType> all() {
    return List.copyOf(new ArrayList<>(BY_OID.values()));
  }

  /// Returns the type of an array's elements.
  public static SqlType elementOf(SqlType array) {
    return array.details() instanceof TypeDetails.Elements(SqlType element)
        ? element.collated(array.collation())
        : byOid(array.elementOid()).collated(array.collation());
  }

  /// Returns the type of arrays of `element`, or null if there is none.
  public static @Nullable SqlType arrayOf(SqlType element) {
    if (element.kind() == SqlType.Kind.ENUM
        || element.isComposite()
        || element.details() instanceof TypeDetails.Bounds
        || element.isLabelledRecord()) {
      return listOf(element);
    }
    SqlType array = BY_OID.get(element.arrayOid());
    return array == null ? null : array.collated(element.collation());
  }

  /// Returns an enum.
  ///
  /// @param arrayOid the type of arrays of it
  public static SqlType enumOf(int oid, String name, int arrayOid, TypeDetails.Labels labels) {
    return new SqlType(
        oid, name, name, 4, SqlType.Kind.ENUM, 'E', false, 0, arrayOid, false, ',', labels, null);
  }

  /// Returns a named composite type.
  public static SqlType compositeOf(
      int oid, String name, int arrayOid, List<TypeDetails.Field> fields) {
    return new SqlType(
        oid,
        name,
        name,
        -1,
        SqlType.Kind.COMPOSITE,
        'C',
        false,
        0,
        arrayOid,
        false,
        ',',
        new TypeDetails.Fields(fields),
        null);
  }

  /// Returns the list type of `element`, which is a user-defined type or an array. PostgreSQL has
  /// no arrays of arrays, but a subquery may return several arrays.
  public static SqlType listOf(SqlType element) {
    return new SqlType(
        element.arrayOid(),
        "_" + element.name(),
        element.displayName() + "[]",
        -1,
        element.equals(RECORD) ? SqlType.Kind.PSEUDO : SqlType.Kind.BASE,
        element.equals(RECORD) ? 'P' : 'A',
        false,
        element.oid(),
        0,
        element.collatable(),
        ',',
        new TypeDetails.Elements(element),
        null,
        element.collation());
  }

  /// Returns whether a type {@linkplain #namesObjects names objects} at any depth.
  public static boolean containsObjectNames(SqlType type) {
    return type.withMembers().stream()
        .anyMatch(each -> namesObjects(each.isArray() ? elementOf(each) : each));
  }

  /// Returns whether values are OIDs that are displayed as names, such as `regclass`.
  public static boolean namesObjects(SqlType type) {
    return isOidLike(type.oid()) && type.name().startsWith("reg");
  }

  /// Returns whether values are OIDs: unsigned numbers of 32 bits.
  static boolean isOidLike(int oid) {
    return switch (oid) {
      case 26, 24, 2202, 2203, 2204, 2205, 2206, 3734, 3769, 4089, 4096, 4191, 28 -> true;
      default -> false;
    };
  }

  private static SqlType named(String name) {
    return Objects.requireNonNull(BY_NAME.get(name), name);
  }

  private static SqlType parse(String[] row) {
    return new SqlType(
        Integer.parseInt(row[0]),
        row[1],
        row[2],
        Integer.parseInt(row[3]),
        kind(row[4].charAt(0)),
        row[5].charAt(0),
        row[6].equals("1"),
        Integer.parseInt(row[7]),
        Integer.parseInt(row[8]),
        row[9].equals("1"),
        row[10].charAt(0),
        null,
        null);
  }

  private static SqlType.Kind kind(char letter) {
    return switch (letter) {
      case 'b' -> SqlType.Kind.BASE;
      case 'c' -> SqlType.Kind.COMPOSITE;
      case 'd' -> SqlType.Kind.DOMAIN;
      case 'e' -> SqlType.Kind.ENUM;
      case 'r' -> SqlType.Kind.RANGE;
      case 'm' -> SqlType.Kind.MULTIRANGE;
      default -> SqlType.Kind.PSEUDO;
    };
  }
}
