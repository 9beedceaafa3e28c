package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.search.Configuration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// The catalogs of text search: one parser, and a dictionary for each configuration. Stateless.
final class PgTextSearch {
  private static final int PARSER = 3722;
  private static final int SIMPLE_TEMPLATE = 3727;
  private static final int SIMPLE_DICTIONARY = 3765;

  /// The OIDs of the language dictionaries follow this one, in the order of their configurations.
  private static final int SNOWBALL_TEMPLATE = 13_100;

  // Token types, as PostgreSQL's parser numbers them.
  private static final List<Integer> ASCII_WORDS = List.of(1, 11, 16);
  private static final List<Integer> OTHER_WORDS = List.of(2, 10, 17);
  private static final List<Integer> UNSTEMMED =
      List.of(3, 4, 5, 6, 7, 8, 9, 15, 18, 19, 20, 21, 22);

  private PgTextSearch() {}

  static List<SystemTable> tables() {
    return List.of(
        ofEach("pg_ts_config", PgTextSearch::configuration),
        ofEach("pg_ts_dict", PgTextSearch::dictionary),
        ofEach("pg_ts_config_map", PgTextSearch::mappings),
        SystemTable.of(
            "pg_catalog.pg_ts_parser",
            (_, _, rows) ->
                rows.next()
                    .set("oid", PARSER)
                    .set("prsname", "default")
                    .set("prsnamespace", SystemOids.PG_CATALOG)
                    .all(0, "prsstart", "prstoken", "prsend", "prsheadline", "prslextype")),
        SystemTable.of(
            "pg_catalog.pg_ts_template",
            (_, _, rows) -> {
              template(rows, SIMPLE_TEMPLATE, "simple");
              template(rows, SNOWBALL_TEMPLATE, "snowball");
            }));
  }

  private static SystemTable ofEach(String name, BiConsumer<SystemRows, Configuration> fill) {
    return SystemTable.of(
        "pg_catalog." + name,
        (_, _, rows) -> Stream.of(Configuration.values()).forEach(each -> fill.accept(rows, each)));
  }

  private static void template(SystemRows rows, int oid, String name) {
    var _ =
        rows.next()
            .set("oid", oid)
            .set("tmplname", name)
            .set("tmplnamespace", SystemOids.PG_CATALOG)
            .all(0, "tmplinit", "tmpllexize");
  }

  private static void configuration(SystemRows rows, Configuration each) {
    var _ =
        rows.next()
            .set("oid", each.oid())
            .set("cfgname", each.sqlName())
            .set("cfgnamespace", SystemOids.PG_CATALOG)
            .set("cfgowner", SystemOids.OWNER)
            .set("cfgparser", PARSER);
  }

  private static long dictionaryOf(Configuration each) {
    return each == Configuration.SIMPLE ? SIMPLE_DICTIONARY : SNOWBALL_TEMPLATE + each.oid() % 100;
  }

  private static void dictionary(SystemRows rows, Configuration each) {
    boolean stems = each != Configuration.SIMPLE;
    var _ =
        rows.next()
            .set("oid", dictionaryOf(each))
            .set("dictname", each.sqlName() + (stems ? "_stem" : ""))
            .set("dictnamespace", SystemOids.PG_CATALOG)
            .set("dictowner", SystemOids.OWNER)
            .set("dicttemplate", stems ? SNOWBALL_TEMPLATE : SIMPLE_TEMPLATE)
            .set(
                "dictinitoption",
                stems ? "language = '%1$s', stopwords = '%1$s'".formatted(each.sqlName()) : null);
  }

  private static void mappings(SystemRows rows, Configuration each) {
    map(rows, each, ASCII_WORDS, each == Configuration.RUSSIAN ? Configuration.ENGLISH : each);
    map(rows, each, OTHER_WORDS, each);
    map(rows, each, UNSTEMMED, Configuration.SIMPLE);
  }

  private static void map(
      SystemRows rows, Configuration from, List<Integer> tokens, Configuration to) {
    for (int token : tokens) {
      var _ =
          rows.next()
              .set("mapcfg", from.oid())
              .set("maptokentype", token)
              .set("mapseqno", 1)
              .set("mapdict", dictionaryOf(to));
    }
  }
}
