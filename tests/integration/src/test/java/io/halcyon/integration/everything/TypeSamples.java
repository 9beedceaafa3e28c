package io.halcyon.integration.everything;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A sample of every built-in type, and of every kind of type that users can define.
public final class TypeSamples {
  /// `name ¦ modifier ¦ first value ¦ second value`. An OID alias type names a built-in object, and
  /// then one of {@link ObjectSamples}, whose OID changes in a copy of the database. `NULL` marks a
  /// type without input.
  private static final String BUILT_IN =
      """
      bit ¦ (3) ¦ 001 ¦ 110
      bool ¦ ¦ false ¦ true
      bpchar ¦ (4) ¦ a ¦ b c
      bytea ¦ ¦ \\x00ff ¦ \\x5c27
      char ¦ ¦ a ¦ z
      cidr ¦ ¦ 10.0.0.0/8 ¦ 2001:db8::/32
      citext ¦ ¦ aB ¦ Zé
      cube ¦ ¦ (1, 2) ¦ (2, 3),(4, 5.5)
      date ¦ ¦ 0044-03-15 BC ¦ 2024-02-29
      datemultirange ¦ ¦ {} ¦ {[2020-01-01,2020-02-01),[2021-01-01,)}
      daterange ¦ ¦ empty ¦ [2020-01-01,infinity)
      earth ¦ ¦ (0, 6378168, 0) ¦ (6378168, 0, 0)
      float4 ¦ ¦ -1.17549435e-38 ¦ Infinity
      float8 ¦ ¦ 0.30000000000000004 ¦ NaN
      hstore ¦ ¦ a=>1 ¦ b=>NULL, "c d"=>"e\\"f"
      inet ¦ ¦ 192.0.2.1/24 ¦ 2001:db8::1
      int2 ¦ ¦ -32768 ¦ 32767
      int2vector ¦ ¦ 1 2 ¦ 3
      int4 ¦ ¦ -2147483648 ¦ 7
      int4multirange ¦ ¦ {(,0)} ¦ {[1,3),[5,8)}
      int4range ¦ ¦ (,0) ¦ [1,5)
      int8 ¦ ¦ -1 ¦ 9223372036854775807
      int8multirange ¦ ¦ {} ¦ {[1,3),[5000000000,)}
      int8range ¦ ¦ empty ¦ [1,5000000000)
      interval ¦ ¦ -1 mon 2 days ¦ 1 year 25:00:00.000001
      json ¦ ¦ {"b": 1,  "b": 2.50} ¦ [null, "é\\n"]
      jsonb ¦ ¦ [1.50, "é\\n"] ¦ {"a": {"b": null}}
      lquery ¦ ¦ *.a.* ¦ a|b.!c
      ltree ¦ ¦ a.b ¦ a.b.c_1
      ltxtquery ¦ ¦ a & b ¦ !c | d*
      macaddr ¦ ¦ 00:00:5e:00:53:01 ¦ ff:ff:ff:ff:ff:ff
      macaddr8 ¦ ¦ 00:00:5e:ef:10:00:00:01 ¦ ff:ff:ff:ff:ff:ff:ff:ff
      money ¦ ¦ -1.25 ¦ 1234567.89
      name ¦ ¦ A b ¦ é
      numeric ¦ ¦ -1.500 ¦ 123456789012345678901234567890.1
      nummultirange ¦ ¦ {[1.0,2.00]} ¦ {(3,4),(4,5)}
      numrange ¦ ¦ [1.0,2.00] ¦ (3,)
      oid ¦ ¦ 1 ¦ 4294967295
      oidvector ¦ ¦ 1 2 ¦ 3
      point ¦ ¦ (1,2) ¦ (-0.5,1e100)
      query_int ¦ ¦ 1 & 2 ¦ !3 | 4
      regclass ¦ ¦ pg_class ¦ objects.account
      regcollation ¦ ¦ NULL ¦ NULL
      regconfig ¦ ¦ simple ¦ objects.words
      regdictionary ¦ ¦ simple ¦ objects.stems
      regnamespace ¦ ¦ pg_catalog ¦ objects
      regoper ¦ ¦ ||/ ¦ objects.<+>
      regoperator ¦ ¦ +(integer,integer) ¦ objects.<+>(integer,integer)
      regproc ¦ ¦ now ¦ objects.plus
      regprocedure ¦ ¦ abs(integer) ¦ objects.plus(integer,integer)
      regrole ¦ ¦ 10 ¦ sample_reader
      regtype ¦ ¦ integer ¦ objects.mood
      text ¦ ¦ ¦ it's "é",\\ 😀
      time ¦ (3) ¦ 00:00:00.001 ¦ 24:00:00
      timestamp ¦ ¦ -infinity ¦ 2024-02-29 12:00:00.000001
      timestamptz ¦ ¦ 1890-01-01 00:00:00+05:30 ¦ 2024-03-31 02:30:00+02
      timetz ¦ ¦ 01:00:00+05:30 ¦ 23:00:00-08
      tsmultirange ¦ ¦ {} ¦ {[2020-01-01,2020-01-02)}
      tsquery ¦ ¦ a & b:* ¦ !c <2> d:AB
      tsrange ¦ ¦ (,2020-01-01] ¦ [2020-01-01 10:00,)
      tstzmultirange ¦ ¦ {} ¦ {[2020-01-01 00:00+01,2020-01-02 00:00+01)}
      tstzrange ¦ ¦ empty ¦ [2020-01-01 10:00+01,)
      tsvector ¦ ¦ a:1A b:2,3 ¦ 'c d'
      uuid ¦ ¦ 00000000-0000-0000-0000-000000000001 ¦ ffffffff-0000-4000-8000-000000000000
      varbit ¦ (9) ¦ ¦ 101010101
      varchar ¦ (5) ¦ a ¦ ééééé
      vector ¦ (2) ¦ [-1,0.1] ¦ [3,4]
      xid ¦ ¦ 3 ¦ 4294967295
      xid8 ¦ ¦ 3 ¦ 5000000000
      xml ¦ ¦ <a b="1"/> ¦ text &amp; <c>é</c>
      """;

  private TypeSamples() {}

  /// Returns all samples. Those of types that no column can have are without values.
  ///
  /// @throws AssertionError if a type that a column can have has no sample
  public static List<TypeSample> all() {
    List<TypeSample> all = new ArrayList<>(of(builtInTypes()));
    for (SqlType.Kind kind : SqlType.Kind.values()) {
      all.addAll(userDefined(kind));
    }
    return all;
  }

  /// Leaves out the arrays, which are a {@link TypeUse} of their elements.
  private static List<SqlType> builtInTypes() {
    List<SqlType> types = new ArrayList<>(Types.all());
    types.removeIf(Types::isSubarray);
    types.add(Types.EARTH);
    return types;
  }

  static List<TypeSample> of(List<SqlType> types) {
    Map<String, List<String>> lines =
        BUILT_IN
            .lines()
            .map(line -> List.of(line.split(" ?¦ ?", -1)))
            .collect(Collectors.toMap(List::getFirst, line -> line, (a, _) -> a, TreeMap::new));
    return types.stream()
        .map(type -> builtIn(type, lines))
        .sorted(Comparator.comparing(TypeSample::name))
        .toList();
  }

  private static TypeSample builtIn(SqlType type, Map<String, List<String>> lines) {
    String name = type.domain() == null ? type.name() : type.domain().name();
    List<String> line = lines.getOrDefault(name, List.of(name, "", "NULL", "NULL"));
    var sample =
        new TypeSample(name, '"' + name + '"' + line.get(1), type, "", line.get(2), line.get(3));
    if (sample.isStorable() && !lines.containsKey(name)) {
      throw new AssertionError("the type " + name + " has no sample in TypeSamples");
    }
    return sample;
  }

  /// {@link ObjectSamples} defines these types. Like `jsonb`, most have an order but no hash.
  private static List<TypeSample> userDefined(SqlType.Kind kind) {
    return switch (kind) {
      case BASE ->
          List.of(
              new TypeSample("collated", "text", Types.TEXT, "COLLATE objects.german", "ä", "B"));
      case COMPOSITE ->
          List.of(
              defined("pair", Types.JSONB, "(sad,\"a b\")", "(glad,)"),
              defined("place", Types.JSONB, "(1,north)", "(2,)"));
      case DOMAIN ->
          List.of(defined("positive", Types.INT4.declaredAs(Types.EARTH.domain()), "1", "2"));
      case ENUM -> List.of(defined("mood", Types.JSONB, "sad", "so so"));
      case RANGE -> List.of(defined("moods", Types.JSONB, "empty", "[sad,glad)"));
      case MULTIRANGE -> List.of(defined("mood_set", Types.JSONB, "{}", "{[sad,sad],[glad,)}"));
      case PSEUDO -> List.of(); // users cannot define one
    };
  }

  private static TypeSample defined(String name, SqlType rules, String first, String second) {
    return new TypeSample(name, "objects." + name, rules, "", first, second);
  }
}
