package io.halcyon.sql.engine.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Calls every function that there is, also those that only casts and operators are meant to call,
/// with the most awkward values of its types. It may refuse them; it must not break, nor ask for
/// more memory than there is, which would end its server.
@Tag("slow")
class EveryFunctionTest {
  private static final int CALLS_FOR_EACH_ARGUMENT = 8;

  /// They wait, as they should.
  private static final Pattern LEFT_OUT = Pattern.compile("pg_sleep.*|.*advisory.*");

  private static final List<String> ELEMENTS =
      List.of("int4", "int8", "text", "numeric", "float8", "date", "jsonb", "interval");

  /// By the names of their types.
  private static final Map<String, List<String>> VALUES =
      """
      bool       t ; f
      int2       0 ; -1 ; 32767 ; -32768
      int4       0 ; -1 ; 3 ; 2147483647 ; -2147483648 ; 2000000000
      int8       0 ; -1 ; 9223372036854775807 ; -9223372036854775808
      float4     0 ; nan ; -inf ; 3e38
      float8     0 ; nan ; 0.5 ; inf ; 1e308
      numeric    0 ; -1.5 ; nan ; inf ; 1e30
      text       ; a ; é😀 b ; day ; %2000000000s ; YYYY-MM ; 9D9EEEE ; hex ; (a{255}){255} ; {"a":1e999999}
      bpchar     ; a
      varchar    a
      name       ; a
      char       ; a
      bytea      ; abc
      bit        1
      varbit     ; 10110
      oid        0 ; 1259 ; 4294967295
      regclass   pg_class
      date       2024-02-29 ; infinity ; 5874897-12-31
      time       24:00 ; 01:02:03.5
      timetz     01:02+05:30
      timestamp  2024-02-29 01:02:03 ; -infinity ; 294276-12-31 23:00
      timestamptz 2024-02-29 01:02:03Z ; infinity ; 4713-01-01 BC
      interval   0 ; 1 mon -2 days 3 hours ; 178000000 years
      inet       10.0.0.1/8 ; ::1
      cidr       10.0.0.0/8
      uuid       00000000-0000-0000-0000-000000000001
      json       null ; [1, {"a": 2}] ; {"a": [1]}
      jsonb      null ; [1, {"a": 2}] ; {"a": [1]} ; []
      jsonpath   $.a ; $[*] ? (@ > 0)
      citext     ; Éa
      hstore     ; a=>NULL, b=>1e999999
      ltree      ; a.b_c
      lquery     * ; !a%@*{2,}.b
      ltxtquery  a ; !(a | b*)
      query_int  1 ; !1 & -2
      cube       () ; (nan),(inf) ; (1,2),(0,3) ; (6378168,0,0)
      regconfig  simple ; english ; 1
      tsvector   ; a ; a:1A,16383 b:2
      tsquery    ; !a ; a:* <16384> (b | !a)
      vector     [0] ; [1,-2,3] ; [3e38,-3e38,1e-45]
      _float4    {} ; {0,0,0,0} ; {1,-1,nan,1}
      _char      {} ; {a,NULL}
      _text      {} ; {a,0} ; {NULL} ; {{a,b},{c,d}} ; {2000000000}
      _int4      {} ; {2} ; {1,NULL} ; {2000000000} ; {60000,60000}
      _float8    {} ; {0.5,NULL}
      """
          .lines()
          .map(line -> line.split(" +", 2))
          .collect(
              Collectors.toMap(
                  line -> line[0],
                  line -> Stream.of(line[1].split(";")).map(String::strip).toList()));

  private final SessionRunner sql = new SessionRunner();
  private final RandomGenerator random = Randomness.seeded(1);

  @Test
  void noneBreaks() {
    Map<String, String> broken = new TreeMap<>();
    int called = 0;
    for (Function function : Functions.all()) {
      boolean left = !Kernels.has(function) || LEFT_OUT.matcher(function.name()).matches();
      for (int i = 0; !left && i <= CALLS_FOR_EACH_ARGUMENT * function.arguments().size(); i++) {
        String call = call(function);
        Answer.Failure failure = sql.ask(call).error();
        called += failure == null ? 1 : 0;
        if (failure != null && failure.sqlState().equals("XX000")) {
          broken.putIfAbsent(function.signature(), call + ": " + failure.message());
        }
      }
    }
    assertThat(broken).isEmpty();
    assertThat(called).isGreaterThan(10_000);
  }

  private String call(Function function) {
    String element = any(ELEMENTS);
    return function.arguments().stream()
        .map(type -> argument(type, element))
        .collect(Collectors.joining(", ", "select \"" + function.name() + "\"(", ") limit 3"));
  }

  private String argument(SqlType type, String element) {
    if (type.name().matches("any(compatible)?array")) {
      return "array[%s, %s]".formatted(value(element), value(element));
    }
    return value(type.name().startsWith("any") ? element : type.name());
  }

  private String value(String type) {
    List<String> values = VALUES.get(type);
    String literal = values == null || random.nextInt(12) == 0 ? "null" : "'" + any(values) + "'";
    return literal + "::\"" + type + "\"";
  }

  private String any(List<String> some) {
    return some.get(random.nextInt(some.size()));
  }
}
