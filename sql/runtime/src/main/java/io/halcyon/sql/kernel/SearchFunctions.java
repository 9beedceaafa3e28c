package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.search.Headline;
import io.halcyon.sql.search.HeadlineOptions;
import io.halcyon.sql.search.Matching;
import io.halcyon.sql.search.QueryReader;
import io.halcyon.sql.search.Relevance;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Joint;
import io.halcyon.sql.value.TsVector;
import io.halcyon.sql.value.TsVector.Lexeme;
import io.halcyon.sql.value.TsVector.Place;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The functions and operators of full-text search.
final class SearchFunctions {
  private static volatile @Nullable Decoded lastDecoded;

  private record Decoded(String text, Configuration configuration) {}

  private SearchFunctions() {}

  /// A function that takes a configuration as its first argument, or else uses the session's
  /// default.
  private interface Configured {
    Object apply(
        Configuration configuration, List<@Nullable Object> others, SessionContext session);
  }

  static void define(KernelTable table) {
    texts(table);
    vectors(table);
    queries(table);
    ranks(table, "ts_rank_", Relevance::byFrequency);
    ranks(table, "ts_rankcd_", Relevance::byCoverDensity);
    table.two("ts_match_vq", Matching::matches);
    table.two("ts_match_qv", (TsQuery query, TsVector vector) -> Matching.matches(vector, query));
    table.twoIn(
        "ts_match_tq",
        (String text, TsQuery query, SessionContext session) ->
            Matching.matches(usual(session).vector(text), query));
    table.twoIn(
        "ts_match_tt",
        (String text, String words, SessionContext session) ->
            Matching.matches(
                usual(session).vector(text), QueryReader.words(words, usual(session), Joint.AND)));
    table.any("get_current_ts_config", (_, session) -> usualOid(session));
  }

  /// Looks at the session's catalog only for a user-defined object.
  static SearchObjects objectsFor(long oid, SessionContext session) {
    return oid < CatalogSnapshot.FIRST_USER_ID
        ? SearchObjects.BUILT_IN
        : SearchObjects.of(session.services().lastCatalogView());
  }

  static long usualOid(SessionContext session) {
    String name =
        Objects.requireNonNullElse(
            session.services().settings().find(Configuration.SETTING), "english");
    SearchObjects objects =
        name.startsWith("pg_catalog.")
            ? SearchObjects.BUILT_IN
            : SearchObjects.of(session.services().lastCatalogView());
    return objects.configuration(name).id();
  }

  private static Configuration usual(SessionContext session) {
    return given(usualOid(session), session);
  }

  /// @param argument an OID or, at a shard, an {@linkplain Configuration#encoded encoded}
  ///   definition
  private static Configuration given(Object argument, SessionContext session) {
    if (argument instanceof Long oid) {
      return objectsFor(oid, session).compiled(oid);
    }
    Decoded last = lastDecoded;
    if (last == null || !last.text().equals(argument)) {
      last = new Decoded((String) argument, Configuration.decoded((String) argument));
      lastDecoded = last;
    }
    return last.configuration();
  }

  private static void configured(
      KernelTable table, String name, String suffix, Configured function) {
    table.any(
        name + suffix, (a, session) -> function.apply(usual(session), Arrays.asList(a), session));
    table.any(
        name + "_byid" + suffix,
        (a, session) ->
            function.apply(
                given(Objects.requireNonNull(a[0]), session),
                Arrays.asList(a).subList(1, a.length),
                session));
  }

  private static <T> T argument(List<@Nullable Object> arguments, int index, Class<T> type) {
    return type.cast(Objects.requireNonNull(arguments.get(index)));
  }

  private static void texts(KernelTable table) {
    configured(table, "to_tsvector", "", (by, a, _) -> by.vector(argument(a, 0, String.class)));
    configured(
        table,
        "jsonb_string_to_tsvector",
        "",
        (by, a, _) -> by.vector(strings(argument(a, 0, Json.class))));
    query(table, "to_tsquery", QueryReader::read);
    query(table, "plainto_tsquery", (text, by) -> QueryReader.words(text, by, Joint.AND));
    query(table, "phraseto_tsquery", (text, by) -> QueryReader.words(text, by, Joint.PHRASE));
    query(table, "websearch_to_tsquery", QueryReader::web);
    for (String suffix : List.of("", "_opt")) {
      configured(
          table,
          "ts_headline",
          suffix,
          (by, a, _) ->
              Headline.of(
                  by,
                  argument(a, 0, String.class),
                  argument(a, 1, TsQuery.class),
                  HeadlineOptions.of(a.size() > 2 ? argument(a, 2, String.class) : "")));
    }
  }

  private static void query(
      KernelTable table, String name, BiFunction<String, Configuration, TsQuery> reader) {
    configured(table, name, "", (by, a, _) -> reader.apply(argument(a, 0, String.class), by));
  }

  private static List<String> strings(Json json) {
    List<String> all = new ArrayList<>();
    Deque<Json> left = new ArrayDeque<>(List.of(json));
    while (!left.isEmpty()) {
      switch (left.pop()) {
        case Json.Text(String text) -> all.add(text);
        case Json.Members(var members) -> members.reversed().values().forEach(left::push);
        case Json.Array(var elements) -> elements.reversed().forEach(left::push);
        case Json.Null _, Json.Bool _, Json.Numeral _ -> {}
      }
    }
    return all;
  }

  private static void vectors(KernelTable table) {
    table.two("tsvector_concat", TsVector::followedBy);
    table.one("tsvector_length", (TsVector vector) -> vector.lexemes().size());
    table.one("tsvector_strip", (TsVector vector) -> vector.placed(_ -> List.of()));
    table.two(
        "tsvector_setweight",
        (TsVector vector, String letter) -> weighted(vector, letter, _ -> true));
    table.three(
        "tsvector_setweight_by_filter",
        (TsVector vector, String letter, SqlArray among) ->
            weighted(vector, letter, new HashSet<>(among.list())::contains));
    table.two(
        "tsvector_delete_str", (TsVector vector, String gone) -> without(vector, gone::equals));
    table.two(
        "tsvector_delete_arr",
        (TsVector vector, SqlArray gone) -> without(vector, new HashSet<>(gone.list())::contains));
    table.two("tsvector_filter", SearchFunctions::filtered);
    table.one(
        "tsvector_to_array",
        (TsVector vector) -> SqlArray.of(Types.TEXT, Lists.map(vector.lexemes(), Lexeme::text)));
    table.one("array_to_tsvector", SearchFunctions::ofLexemes);
    table.rows(
        "tsvector_unnest",
        (a, _) ->
            Lists.map(((TsVector) Objects.requireNonNull(a[0])).lexemes(), SearchFunctions::row));
  }

  private static int weight(String letter) {
    int weight = letter.isEmpty() ? -1 : TsVector.weight(letter.charAt(0));
    if (weight < 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "unrecognized weight: \"%s\"".formatted(letter));
    }
    return weight;
  }

  private static TsVector weighted(TsVector vector, String letter, Predicate<String> meant) {
    int weight = weight(letter);
    return vector.placed(each ->
        meant.test(each.text())
            ? Lists.map(each.places(), place -> new Place(place.position(), weight))
            : each.places());
  }

  private static TsVector without(TsVector vector, Predicate<String> gone) {
    return vector.placed(each -> gone.test(each.text()) ? null : each.places());
  }

  private static TsVector filtered(TsVector vector, SqlArray letters) {
    Set<Integer> kept = new HashSet<>();
    for (Object letter : letters.elements()) {
      kept.add(weight((String) present(letter, "weight array may not contain nulls")));
    }
    return vector.placed(each -> {
      List<Place> left = Lists.filter(each.places(), place -> kept.contains(place.weight()));
      return left.isEmpty() ? null : left;
    });
  }

  private static Object present(@Nullable Object element, String otherwise) {
    if (element == null) {
      throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, otherwise);
    }
    return element;
  }

  private static TsVector ofLexemes(SqlArray lexemes) {
    TsVector.Builder vector = new TsVector.Builder();
    for (Object lexeme : lexemes.elements()) {
      if (present(lexeme, "lexeme array may not contain nulls").equals("")) {
        throw new SqlError(
            SqlState.ZERO_LENGTH_CHARACTER_STRING, "lexeme array may not contain empty strings");
      }
      vector.add(String.valueOf(lexeme), List.of());
    }
    return vector.build();
  }

  private static @Nullable Object[] row(Lexeme lexeme) {
    List<Place> places = lexeme.places();
    SqlArray positions = SqlArray.of(Types.INT2, Lists.map(places, Place::position));
    SqlArray weights =
        SqlArray.of(
            Types.TEXT, Lists.map(places, at -> String.valueOf(TsVector.letter(at.weight()))));
    return new @Nullable Object[] {
      lexeme.text(), places.isEmpty() ? null : positions, places.isEmpty() ? null : weights
    };
  }

  private static void queries(KernelTable table) {
    table.two("tsquery_and", (TsQuery a, TsQuery b) -> a.joined(Joint.AND, 0, b));
    table.two("tsquery_or", (TsQuery a, TsQuery b) -> a.joined(Joint.OR, 0, b));
    table.two("tsquery_phrase", (TsQuery a, TsQuery b) -> a.joined(Joint.PHRASE, 1, b));
    table.three(
        "tsquery_phrase_distance",
        (TsQuery a, TsQuery b, Integer distance) -> a.joined(Joint.PHRASE, distance, b));
    table.one("tsquery_not", TsQuery::not);
    table.one("tsquery_numnode", TsQuery::nodes);
  }

  /// Defines the overloads with and without weights and normalization.
  private static void ranks(KernelTable table, String prefix, Function<Relevance, Float> rank) {
    for (String arguments : List.of("wttf", "wtt", "ttf", "tt")) {
      int first = arguments.indexOf('t');
      table.any(
          prefix + arguments,
          (given, _) -> {
            List<@Nullable Object> a = Arrays.asList(given);
            return (double)
                rank.apply(
                    new Relevance(
                        first == 0 ? List.of() : weights(argument(a, 0, SqlArray.class)),
                        argument(a, first, TsVector.class),
                        argument(a, first + 1, TsQuery.class),
                        arguments.endsWith("f") ? argument(a, first + 2, Integer.class) : 0));
          });
    }
  }

  private static List<Double> weights(SqlArray given) {
    if (given.dimensions() != 1 || given.size() < 4) {
      throw new SqlError(
          SqlState.ARRAY_SUBSCRIPT_ERROR,
          given.dimensions() == 1
              ? "array of weight is too short"
              : "array of weight must be one-dimensional");
    }
    List<Double> weights = new ArrayList<>();
    for (Object weight : given.elements()) {
      weights.add((Double) present(weight, "array of weight must not contain nulls"));
    }
    return weights;
  }
}
