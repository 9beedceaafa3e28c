package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.SearchConfigurationDescriptor;
import io.halcyon.sql.catalog.SearchDictionaryDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.search.Dictionary;
import io.halcyon.sql.search.TokenType;
import io.halcyon.sql.search.Unaccent;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `unaccent`, and the functions that inspect text search configurations and dictionaries.
final class DictionaryFunctions {
  private static final long PARSER = 3_722;

  private DictionaryFunctions() {}

  static void define(KernelTable table) {
    table.any(
        "unaccent_dict",
        (a, session) -> {
          String text = (String) Objects.requireNonNull(a[a.length - 1]);
          return a.length == 1
              ? Unaccent.apply(text)
              : Objects.requireNonNullElse(
                  lexeme((Long) Objects.requireNonNull(a[0]), text, session), text);
        });
    table.twoIn(
        "ts_lexize",
        (Long oid, String token, SessionContext session) -> lexemes(lexeme(oid, token, session)));
    table.rows("ts_token_type_byid", (a, _) -> tokenTypes(String.valueOf(a[0])));
    table.rows("ts_token_type_byname", (a, _) -> tokenTypes(String.valueOf(a[0])));
    for (Function function : Functions.named("ts_debug")) {
      table.rows(
          function.implementation(),
          (a, session) ->
              analysis(
                  a.length == 1
                      ? SearchFunctions.usualOid(session)
                      : (Long) Objects.requireNonNull(a[0]),
                  (String) Objects.requireNonNull(a[a.length - 1]),
                  session));
    }
  }

  private static @Nullable String lexeme(long oid, String token, SessionContext session) {
    return SearchFunctions.objectsFor(oid, session)
        .require(SearchDictionaryDescriptor.class, oid)
        .compiled()
        .lexeme(token);
  }

  private static @Nullable SqlArray lexemes(@Nullable String lexeme) {
    if (lexeme == null) {
      return null;
    }
    return lexeme.equals(Dictionary.STOP_WORD)
        ? SqlArray.empty(Types.TEXT)
        : SqlArray.of(Types.TEXT, List.of(lexeme));
  }

  private static List<Object> tokenTypes(String parser) {
    if (!parser.matches(PARSER + "|(pg_catalog\\.)?\"?default\"?")) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "text search parser \"%s\" does not exist".formatted(parser));
    }
    return Arrays.stream(TokenType.values())
        .<Object>map(each -> new Object[] {each.number(), each.alias(), each.description()})
        .toList();
  }

  private static List<Object> analysis(long oid, String text, SessionContext session) {
    SearchObjects objects = SearchFunctions.objectsFor(oid, session);
    Map<TokenType, List<Integer>> mappings =
        objects.require(SearchConfigurationDescriptor.class, oid).mappings();
    SqlType dictionary = Objects.requireNonNull(Types.find("regdictionary"));
    List<Object> rows = new ArrayList<>();
    for (Configuration.Analysis each : objects.compiled(oid).analyze(text)) {
      List<Long> ids = Lists.map(mappings.getOrDefault(each.type(), List.of()), Integer::longValue);
      rows.add(
          new @Nullable Object[] {
            each.type().alias(),
            each.type().description(),
            each.token(),
            ids.isEmpty() ? SqlArray.empty(dictionary) : SqlArray.of(dictionary, ids),
            each.consulted() < 0 ? null : ids.get(each.consulted()),
            lexemes(each.lexeme())
          });
    }
    return rows;
  }
}
