package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.text.BinaryFormats;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `answers/scalars.txt` cannot compare with PostgreSQL: formats, plans, limits and versions.
class ScalarTypesTest {
  private final SessionRunner sql = new SessionRunner();

  private String error(String statement) {
    return String.join("\n", sql.ask(statement).lines());
  }

  @Test
  void theBinaryFormatsArePostgresqls() {
    Map<SqlType, List<String>> samples =
        Map.of(
            Types.POINT, List.of("(1,-2)", "3ff0000000000000c000000000000000"),
            Types.MONEY, List.of("-$0.02", "fffffffffffffffe"),
            Types.MACADDR, List.of("0a:1b:2c:3d:4e:5f", "0a1b2c3d4e5f"),
            Types.MACADDR8, List.of("0a:1b:2c:3d:4e:5f:60:71", "0a1b2c3d4e5f6071"),
            Types.XML, List.of("<a/>", "3c612f3e"));
    SessionContext session = SessionContext.FOR_TEXTS;
    Encoding utf8 = Objects.requireNonNull(Encoding.find("UTF8"));
    samples.forEach((type, forms) -> {
      byte[] bytes =
          BinaryFormats.write(type, TextFormats.read(type, -1, forms.getFirst(), session), utf8);
      assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(forms.getLast());
      assertThat(TextFormats.write(type, BinaryFormats.read(type, bytes, utf8), session))
          .isEqualTo(forms.getFirst());
    });
  }

  @Test
  void keysOfBitStringsSortLikeTheirValues() {
    List<BitString> all = new ArrayList<>();
    for (int number = 1; number < 1 << 16; number++) {
      all.add(new BitString(Integer.toBinaryString(number).substring(1)));
    }
    all.sort(null);

    assertThat(all.stream().map(bits -> new Bytes(bits.toKey())).toList())
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void searchesUseTheIndexes() {
    sql.run(
        "create table t (id int primary key, b varbit unique, m money unique, a macaddr unique)");

    assertThat(sql.run("explain select id from t where b = B'10'").toString()).contains("t_b_key");
    assertThat(sql.run("explain select id from t where m = '1'").toString()).contains("t_m_key");
    assertThat(sql.run("explain select id from t where a = '0a1b2c3d4e5f'").toString())
        .contains("t_a_key");
  }

  @Test
  void anIndexOnPointsIsKeptAndShownAsGist() {
    sql.run(
        """
        create table t (id int primary key, p point);
        insert into t values (1, '(1,2)'), (2, null);
        create index near on t using gist (p);
        create index made on t using spgist (point(id, id) kd_point_ops);
        insert into t values (3, '(-1,NaN)');
        update t set p[0] = 5 where id = 1
        """);
    sql.run("select bt_index_check('near')");

    assertThat(sql.run("select pg_get_indexdef('near'::regclass)"))
        .containsExactly("CREATE INDEX near ON public.t USING gist (p)");
    assertThat(sql.run("select p from t where p is not null order by p <-> '(0,0)'"))
        .containsExactly("(5,2)", "(-1,NaN)");
    assertThat(sql.run("select extname from pg_extension")).doesNotContain("btree_gist");
  }

  @Test
  void moneyIsNotReadOrWrittenInAnotherLocale() {
    sql.run("set lc_monetary = 'de_DE.UTF-8'");

    assertThat(error("select '12,50'::money")).contains("0A000", "lc_monetary");
    assertThat(sql.run("select 12.5::money::numeric")).containsExactly("12.50");
  }

  @Test
  void malformedXmlIsRefusedWithItsLine() {
    assertThat(error("select E'<a>\\n</b>'::xml")).contains("2200N", "line 2");
    sql.run("set xmloption = document");
    assertThat(error("select 'text'::xml")).contains("2200M");
  }

  @Test
  void xmlReadsNoExternalEntity(@TempDir Path directory) throws IOException {
    String malformed = Files.writeString(directory.resolve("part"), "<open").toUri().toString();

    for (String text :
        List.of(
            "<!DOCTYPE a SYSTEM \"%s\"><a/>",
            "<!DOCTYPE a [<!ENTITY e SYSTEM \"%s\">]><a>&e;</a>",
            "<!DOCTYPE a [<!ENTITY %% e SYSTEM \"%s\"> %%e;]><a/>")) {
      String value = text.formatted(malformed);
      assertThat(sql.run("select '" + value + "'::xml")).containsExactly(value);
    }
  }

  @Test
  void xmlBoundsExpansionAndDepthButNotSize() {
    StringBuilder entities = new StringBuilder("<!ENTITY e0 \"x\">");
    for (int i = 1; i < 12; i++) {
      entities.append("<!ENTITY e%d \"%s\">".formatted(i, "&e%d;".formatted(i - 1).repeat(10)));
    }

    assertThat(error("select '<!DOCTYPE a [" + entities + "]><a>&e11;</a>'::xml"))
        .contains("2200N");
    assertThat(error("select (repeat('<a>', 300) || repeat('</a>', 300))::xml")).contains("2200N");
    assertThat(sql.run("select xml_is_well_formed(repeat('<a>', 200) || repeat('</a>', 200))"))
        .containsExactly("t");
    assertThat(sql.run("select xml_is_well_formed(repeat('<a>&lt;</a>', 120000))"))
        .containsExactly("t");
  }
}
