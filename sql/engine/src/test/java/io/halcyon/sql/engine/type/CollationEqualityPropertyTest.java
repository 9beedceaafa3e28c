package io.halcyon.sql.engine.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.CollatedText;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Comparisons, hash tables and stored keys agree on the order and the equality of texts, under
/// every option of a collation.
class CollationEqualityPropertyTest {
  private static final List<String> LOCALES =
      List.of("und-u", "de-u-co-phonebk", "fr-CA-u", "da-u", "cs-u", "th-u", "tr-u", "ja-u");
  private static final List<List<String>> OPTIONS =
      List.of(
          List.of(
              "-ks-level1", "-ks-level1", "-ks-level2", "-ks-level3", "-ks-level4", "-ks-identic"),
          List.of("", "-kc-true"),
          List.of("", "-kf-upper", "-kf-lower"),
          List.of("", "-ka-shifted"),
          List.of("", "-kb-true"),
          List.of("", "-kn-true"),
          List.of("", "-kk-true"));

  /// Neighbours are often equal at some strength.
  private static final List<String> PIECES =
      List.of(
          "s", "ss", "SS", "ß", "ae", "æ", "ä", "a", "A", "aa", "å", "\u0308", "\u0323", "e", "é",
          "è", "-", " ", "\u00ad", "\u0001", "0", "1", "01", "10", "\u0661", "c", "ch", "h", "i",
          "I", "ı", "İ", "あ", "ア", "ー", "เ", "ก", "😀");

  @SeededTest(runs = 3)
  void textsCompareAsTheirKeysDo(RandomGenerator random) {
    for (int collations = 0; collations < 20; collations++) {
      String locale = locale(random);
      SqlType type =
          Types.TEXT.collated(
              Collation.of(1, Collation.Provider.ICU, locale, random.nextBoolean()));
      Comparator<Object> order = Order.of(type);
      List<String> texts = texts(random, 25);
      List<byte[]> keys = Lists.map(texts, text -> CollatedText.key(type, text));
      for (int i = 0; i < texts.size(); i++) {
        for (int j = 0; j < i; j++) {
          assertThat(Integer.signum(order.compare(texts.get(i), texts.get(j))))
              .as("%s: '%s' and '%s'", locale, texts.get(i), texts.get(j))
              .isEqualTo(Integer.signum(Arrays.compareUnsigned(keys.get(i), keys.get(j))));
        }
      }
    }
  }

  @SeededTest(runs = 3)
  void statementsAgreeOnWhichTextsAreEqual(RandomGenerator random) {
    requireAgreement(locale(random), texts(random, 10));
  }

  /// ICU's direct comparison contradicts its sort keys for each of these pairs.
  @ParameterizedTest
  @CsvSource({
    "und-u-ks-level1-kc-true, Maße, Masse",
    "und-u-kn-true, 10\u0661, 10b",
    "und-u-ka-shifted, b-\u00ad, b-\u00ad\u0323"
  })
  void statementsAgreeWhereIcuDoesNot(String locale, String one, String other) {
    requireAgreement(locale, List.of(one, other));
  }

  private static void requireAgreement(String locale, List<String> texts) {
    SessionRunner session = new SessionRunner();
    var _ =
        session.run(
            """
            create collation c (provider = icu, locale = '%s', deterministic = false);
            create table plain (id serial primary key, v text collate c);
            create table keyed (v text collate c primary key);
            create table child (v text collate c references keyed);
            create table split (v text collate c) partition by range (v);
            create table low partition of split for values from (minvalue) to ('%s');
            create table high partition of split default;
            insert into plain (v) values ('%s');
            insert into keyed select v from plain on conflict do nothing;
            insert into child select v from plain;
            insert into split select v from plain
            """
                .formatted(locale, texts.getFirst(), String.join("'), ('", texts)));
    List<String> classes = session.run("select count(*) from keyed");
    for (String counted :
        List.of(
            "select distinct v from plain",
            "select v from plain group by v",
            "select v from plain union select v from keyed",
            "select distinct rank() over (order by v) from plain",
            "select from plain a where not exists (select from plain b where b.id < a.id and b.v >= a.v and b.v <= a.v)")) {
      assertThat(session.run("select count(*) from (" + counted + ") s"))
          .as("%s: %s over %s", locale, counted, texts)
          .isEqualTo(classes);
    }
    assertThat(session.run("select count(*) from plain join keyed using (v)"))
        .containsExactly(Integer.toString(texts.size()));
    for (String text : texts) {
      for (String test : List.of("= '%1$s'", "< '%1$s'", "in ('%1$s', 'z')")) {
        String condition = "v " + test.formatted(text);
        List<String> filtered =
            session.run("select count(*), count(distinct v) from plain where " + condition);
        assertThat(
                session.run(
                    "select (select count(*) from split where %1$s), (select count(*) from keyed where %1$s)"
                        .formatted(condition)))
            .as("%s: %s over %s", locale, condition, texts)
            .isEqualTo(filtered);
      }
      assertThat(session.run("select count(*) from keyed where v = '" + text + "'"))
          .containsExactly("1");
    }
  }

  private static String locale(RandomGenerator random) {
    return any(LOCALES, random) + String.join("", Lists.map(OPTIONS, each -> any(each, random)));
  }

  /// Returns texts with a common prefix, which ICU's comparison skips.
  private static List<String> texts(RandomGenerator random, int count) {
    int near = random.nextInt(PIECES.size());
    String prefix = random.nextBoolean() ? "" : any(PIECES, random);
    List<String> texts = new ArrayList<>();
    while (texts.size() < count) {
      StringBuilder text = new StringBuilder(prefix);
      for (int pieces = random.nextInt(4); pieces > 0; pieces--) {
        text.append(PIECES.get((near + random.nextInt(6)) % PIECES.size()));
      }
      texts.add(text.toString());
    }
    return texts;
  }

  private static String any(List<String> choices, RandomGenerator random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
