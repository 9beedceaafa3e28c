package io.halcyon.sql.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Row;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The stored forms of the types of cluster version 17. If a pinned value changes, stored rows and
/// indexes can no longer be read.
class StoredTypesTest {
  /// Its first attribute has been dropped.
  private static final SqlType PAIR =
      Types.compositeOf(
          20_000,
          "pair",
          20_001,
          List.of(
              new TypeDetails.Field("i", Types.INT4, -1, 2),
              new TypeDetails.Field("s", Types.TEXT, -1, 3)));

  private static final RangeType REALS =
      RangeType.of(new TypeDetails.Bounds(Types.FLOAT8, 20_010, "reals", "multireals"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          varbit | 101100111 | 02b5c00001 | 313031313030313131
          money | -1.50 | 027fffffffffffff6a | ab02
          macaddr | 08:00:2b:01:02:03 | 020800ff2b0102030001 | 08002b010203
          macaddr8 | 08:00:2b:01:02:03 | 020800ff2bfffe0102030001 | 08002bfffe010203
          point | (1.5,-2) | 02bff800ff00ff00ff00ff00ff00ff3fffffffffffffff0001 | 3ff8000000000000c000000000000000
          ltree | a.é | 02612ec3a90001 | 612ec3a9
          cube | (0,-1),(2,-3) | 0200ff013ff7ffffffffffff0102ff4000ff00ff00ff00ff00ff00ff00ff00ff01400fffffffffffff01020001 | 000000020000000000000000bff00000000000004000000000000000c008000000000000
          pair | (7,) | 02028000ff00ff02028000ff00ff07030001 | 02010e
          pair | (,a) | 02028000ff00ff03026100ff01030001 | 030161
          reals | (0.5,) | 02023100ff010202bfe000ffff00ffff00ffff00ffff00ffff00ffff00ff010201023200ff010001 | 133fe000000000000001
          multireals | {[1,1]} | 02023100ff010202bff000ffff00ffff00ffff00ffff00ffff00ffff00ff010200ff023100ff010202bff000ffff00ffff00ffff00ffff00ffff00ffff00ff0102010001 | 123ff0000000000000133ff0000000000000
          """)
  void keysAndValuesKeepTheirBytes(String name, String text, String key, String value) {
    SqlType type = type(name);
    ByteSink stored = new ByteSink();
    ValueCodec.writeAny(type, read(type, text), stored);

    assertThat(hex(key(type, read(type, text)).array()) + " | " + hex(stored.toBytes()))
        .isEqualTo(key + " | " + value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          varbit | 0; 00; 0000000; 00000000; 00000001; 0000001; 01; 1; 1111111; 11111110
          money | -92233720368547758.08; -0.01; 0; 0.01; 92233720368547758.07
          macaddr | 000000000000; 0000000000ff; 7fffffffffff; 800000000000
          ltree | 0; A; a; a.0; a.b; a.b.c; a.b_; a0; a_b; é; ｚ; 𐐀
          cube | (-inf); (-1,5); (-1e-9); (0,-1); (0); (0,0); (0),(1); (0,1); (1,-1); (1); (1),(2); (nan)
          pair | (-1,b); (-1,); (0,a); (0,ab); (0,); (,a); (,)
          reals | empty; (,0); (,); [-1,0); [-1,0]; [-1,); (-1,0); [0,NaN]
          multireals | {}; {[1,2)}; {[1,2),[3,4)}; {[1,2]}
          """)
  void keysSortLikeTheirValues(String name, String ascending) {
    SqlType type = type(name);
    List<Object> values = Lists.map(List.of(ascending.split("; ", -1)), text -> read(type, text));

    assertThat(values).isSortedAccordingTo(Order.of(type));
    assertThat(Lists.map(values, value -> key(type, value))).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void pathsAndCubesKeepTheirTerms() {
    Terms terms = new Terms();
    terms.addOfRow(0, OperatorClass.LTREE_OPS, Types.LTREE, "a.b");
    for (String cube : List.of("(1.5)", "(-1,2),(300,4)", "(1,2,3,4)", "(-inf),(inf)")) {
      terms.addOfRow(1, OperatorClass.CUBE_OPS, Types.CUBE, read(Types.CUBE, cube));
    }

    assertThat(List.of(terms.all().size(), terms.all().stream().reduce(0L, (a, b) -> a ^ b)))
        .isEqualTo(List.of(54, 8821521784472923876L));
  }

  private static SqlType type(String name) {
    return switch (name) {
      case "pair" -> PAIR;
      case "reals" -> REALS.range();
      case "multireals" -> REALS.multirange();
      default -> Objects.requireNonNull(Types.find(name));
    };
  }

  /// The text input of rows needs the binder, which this module lacks.
  private static Object read(SqlType type, String text) {
    if (!type.isComposite()) {
      return TextFormats.read(type, -1, text, SessionContext.FOR_TEXTS);
    }
    String[] fields = text.substring(1, text.length() - 1).split(",", -1);
    return Row.of(
        type,
        new Object[] {
          fields[0].isEmpty() ? null : Integer.valueOf(fields[0]),
          fields[1].isEmpty() ? null : fields[1]
        });
  }

  private static Bytes key(SqlType type, Object value) {
    return new Bytes(
        new KeyEncoder()
            .append(
                KeyColumns.keyType(type), KeyColumns.toKey(type, value), KeyOrder.ASC_NULLS_LAST)
            .toBytes());
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
