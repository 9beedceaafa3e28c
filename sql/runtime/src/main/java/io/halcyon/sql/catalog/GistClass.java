package io.halcyon.sql.catalog;

import io.halcyon.sql.function.Extension;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One of PostgreSQL's operator classes for GiST, with the way in which an index serves it.
///
/// @param input the type that it accepts, which may be polymorphic
/// @param extension null for a class of PostgreSQL's core
/// @param terms its terms in an inverted index
/// @param ordered whether an ordered index serves it too
public record GistClass(
    String name,
    SqlType input,
    boolean isDefault,
    @Nullable Extension extension,
    OperatorClass terms,
    boolean ordered) {
  private static final String SCALARS =
      "oid int2 int4 int8 float4 float8 timestamp timestamptz time timetz date interval money"
          + " macaddr macaddr8 text bpchar bytea numeric bit varbit inet cidr uuid anyenum bool";

  private static final Map<String, String> STEMS =
      Map.of("money", "cash", "varbit", "vbit", "anyenum", "enum");

  public static final List<GistClass> ALL = all();

  private static List<GistClass> all() {
    SqlType integers = Types.byOid(Types.INT4.arrayOid());
    SqlType paths = Types.byOid(Types.LTREE.arrayOid());
    List<GistClass> all = new ArrayList<>();
    all.add(ordered("range_ops", Types.ANYRANGE, null));
    all.add(ordered("multirange_ops", Types.ANYMULTIRANGE, null));
    all.add(new GistClass("inet_ops", Types.INET, false, null, OperatorClass.SCALAR, true));
    all.add(inverted("tsvector_ops", Types.TSVECTOR, true, null));
    all.add(inverted("gist_hstore_ops", Types.HSTORE, true, Extension.HSTORE));
    all.add(inverted("gist__int_ops", integers, true, Extension.INTARRAY));
    all.add(inverted("gist__intbig_ops", integers, false, Extension.INTARRAY));
    all.add(inverted("gist_cube_ops", Types.CUBE, true, Extension.CUBE));
    all.add(
        new GistClass(
            "gist_trgm_ops",
            Types.TEXT,
            false,
            Extension.PG_TRGM,
            OperatorClass.GIN_TRGM_OPS,
            false));
    all.add(
        new GistClass(
            "gist_ltree_ops", Types.LTREE, true, Extension.LTREE, OperatorClass.LTREE_OPS, true));
    all.add(
        new GistClass(
            "gist__ltree_ops", paths, true, Extension.LTREE, OperatorClass.LTREE_OPS, false));
    for (String type : SCALARS.split(" ", -1)) {
      all.add(
          ordered(
              "gist_" + STEMS.getOrDefault(type, type) + "_ops",
              Objects.requireNonNull(Types.find(type), type),
              Extension.BTREE_GIST));
    }
    return List.copyOf(all);
  }

  private static GistClass ordered(String name, SqlType input, @Nullable Extension extension) {
    return new GistClass(name, input, true, extension, OperatorClass.SCALAR, true);
  }

  private static GistClass inverted(
      String name, SqlType input, boolean isDefault, @Nullable Extension extension) {
    return new GistClass(name, input, isDefault, extension, OperatorClass.usual(input), false);
  }

  /// Returns the class with a name, or else the default class of a type; null if there is none.
  public static @Nullable GistClass find(@Nullable String name, SqlType type) {
    return ALL.stream()
        .filter(each ->
            name == null
                ? each.isDefault && each.input.equals(inputFor(type))
                : each.name.equals(name))
        .findFirst()
        .orElse(null);
  }

  public boolean accepts(SqlType type) {
    return input.equals(inputFor(type)) || (input.equals(Types.INET) && type.equals(Types.CIDR));
  }

  private static SqlType inputFor(SqlType type) {
    return switch (type.kind()) {
      case ENUM -> Types.ANYENUM;
      case RANGE -> Types.ANYRANGE;
      case MULTIRANGE -> Types.ANYMULTIRANGE;
      case BASE, COMPOSITE, DOMAIN, PSEUDO ->
          type.equals(Types.VARCHAR) ? Types.TEXT : Types.namesObjects(type) ? Types.OID : type;
    };
  }
}
