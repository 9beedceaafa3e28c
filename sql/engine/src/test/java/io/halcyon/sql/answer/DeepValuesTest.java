package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Values at their nesting limits pass through every function, and through the operators and
/// indexes that compare, hash and encode them.
@Tag("slow")
class DeepValuesTest {
  private static final String OBJECTS = "repeat('{\"a\":', 2000) || '\"b\"' || repeat('}', 2000)";
  private static final String ARRAYS = "repeat('[', 2000) || '\"b\"' || repeat(']', 2000)";
  private static final String MIXED = "repeat('[{\"a\":', 1000) || '1' || repeat('}]', 1000)";

  private final SessionRunner session = new SessionRunner();
  private final List<String> failures = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {OBJECTS, ARRAYS, MIXED})
  void everyFunctionTakesTheDeepestDocument(String document) {
    session.run(BuiltInCall.SCHEMA);
    callAll("json", "(%s)::json".formatted(document));
    callAll("jsonb", "(%s)::jsonb".formatted(document));
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {OBJECTS, ARRAYS, MIXED})
  void statementsTakeTheDeepestDocument(String document) {
    session.run("create table doc (id int primary key, j jsonb)");
    session.run("create index on doc using gin (j)");
    session.run("create index on doc using gin (j jsonb_path_ops)");
    session.run(
        "insert into doc select n, (%s)::jsonb from generate_series(1, 2) n".formatted(document));
    session.run("analyze doc");
    String path =
        document.equals(OBJECTS)
            ? "array_fill('a'::text, '{2000}')"
            : document.equals(ARRAYS)
                ? "array_fill('0'::text, '{2000}')"
                : "string_to_array(repeat('0,a,', 999) || '0,a', ',')";
    for (String condition :
        List.of(
            "(select count(distinct j) = 1 from doc)",
            "(select count(*) = 1 from (select j from doc group by j) g)",
            "(select count(*) = 4 from doc a join doc b using (j))",
            "(select max(r) = 1 from (select rank() over (order by j) r from doc) w)",
            "(select count(*) = 2 from doc where j @> (%s)::jsonb)".formatted(document),
            "array[j] @> array[j::text::jsonb] and row(j) = row(j::text::jsonb)",
            "jsonb_strip_nulls(j) = j and to_jsonb(j::json) = j",
            "jsonb_set(j, %1$s, '7') #>> %1$s = '7'".formatted(path),
            "j #- %s <> j".formatted(path),
            "(select count(*) = 2001 from jsonb_path_query(j, 'strict $.**'))",
            "j @? 'strict $.**{last}' and not j @? '$.** ? (@ == 7)'",
            "(j @? '$.keyvalue().id') is not false")) {
      String answer =
          session.ask("select %s from doc where id = 1".formatted(condition)).lines().getLast();
      if (!answer.equals("= t")) {
        failures.add(condition + " " + answer);
      }
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void everyFunctionTakesTheDeepestRecord() {
    session.run(BuiltInCall.SCHEMA);
    session.run(
        "create function deep() returns record language plpgsql as $$ declare r record := row(1); begin for i in 1..27 loop r := %s; end loop; return r; end $$"
            .formatted("row(".repeat(37) + "r" + ")".repeat(37)));
    for (String query :
        List.of(
            "to_json(deep())",
            "to_jsonb(deep())",
            "deep() = deep()",
            "deep() < deep()",
            "count(distinct deep()) from generate_series(1, 2)",
            "jsonb_agg(deep())",
            "array[deep()] @> array[deep()]",
            "pg_typeof(deep())")) {
      assertThat(session.ask("select " + query).error()).as(query).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"!! q", "'a' && q", "'a' || !! q", "'a' <-> q"})
  void everyFunctionTakesTheDeepestTextSearchQuery(String step) {
    session.run(BuiltInCall.SCHEMA);
    session.run(
        "create function deep() returns tsquery language plpgsql immutable as $$ declare q tsquery := 'b'; begin for i in 1..%d loop q := %s; end loop; return q; end $$"
            .formatted(
                2048 / ((step.contains("!!") ? 1 : 0) + (step.contains("'a'") ? 2 : 0)), step));
    callAll("tsquery", "deep()");
    assertThat(failures).isEmpty();
  }

  /// Calls each function that takes a type. Only a result may be too deep.
  private void callAll(String type, String value) {
    for (BuiltInCall call : BuiltInCall.all()) {
      List<SqlType> declared = call.types();
      if (call.operator() == null && Lists.any(declared, each -> each.name().equals(type))) {
        String query =
            call.query(
                IntStream.range(0, declared.size())
                    .mapToObj(i ->
                        declared.get(i).name().equals(type) ? value : call.samples(i).getFirst())
                    .toList());
        Answer.Failure error = session.ask(query).error();
        if (error != null && error.message().contains("StackOverflowError")) {
          failures.add(call.toString());
        }
      }
    }
  }
}
