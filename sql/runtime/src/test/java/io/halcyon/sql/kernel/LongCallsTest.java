package io.halcyon.sql.kernel;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A function whose work is the product of its arguments' sizes notices a cancel within one call.
class LongCallsTest {
  private static final int SIZE = 2_000;
  private static final String TEXT = "a".repeat(2 * SIZE);
  private static final String ALMOST = "a".repeat(SIZE) + "b";
  private static final String SET = "b".repeat(SIZE) + "a";
  private static final KernelTable TABLE = new KernelTable();

  static {
    LikeFunctions.define(TABLE);
    StringFunctions.define(TABLE);
    BytesFunctions.define(TABLE);
    BitFunctions.define(TABLE);
    JsonbFunctions.define(TABLE);
    JsonPathFunctions.define(TABLE);
    RegexFunctions.define(TABLE);
  }

  record Call(String function, List<Object> arguments) {
    Call(String function, Object... arguments) {
      this(function, List.of(arguments));
    }

    @Override
    public String toString() {
      return function;
    }
  }

  static Stream<Call> calls() {
    Object numbers = read(Types.JSONB, "[" + "1,".repeat(SIZE) + "1]");
    Object objects = read(Types.JSONB, "[" + "{},".repeat(SIZE) + "{\"a\":1}]");
    Object wanted = read(Types.JSONB, "[" + "{\"a\":1},".repeat(SIZE) + "{}]");
    return Stream.of(
        new Call("textlike", TEXT, "%" + "a_".repeat(SIZE / 2) + "c%"),
        new Call("textpos", TEXT, ALMOST),
        new Call("replace_text", TEXT, ALMOST, ""),
        new Call("split_part", TEXT, ALMOST, 1),
        new Call("translate", TEXT, SET, ""),
        new Call("ltrim", TEXT, SET),
        new Call("rtrim", TEXT, SET),
        new Call("byteapos", bytes(TEXT), bytes(ALMOST)),
        new Call("byteatrim", bytes(TEXT), bytes(SET)),
        new Call(
            "bitposition",
            new BitString("0".repeat(2 * SIZE)),
            new BitString("0".repeat(SIZE) + 1)),
        new Call("jsonb_contains", objects, wanted),
        new Call(
            "jsonb_exists_any", numbers, SqlArray.of(Types.TEXT, Collections.nCopies(SIZE, "a"))),
        new Call("jsonb_path_exists_opr", numbers, read(Types.JSONPATH, "$ ? ($[*] > $[*])")),
        new Call("jsonb_path_exists_opr", numbers, read(Types.JSONPATH, "$[*] ? (exists($[*].a))")),
        // Each match reads the rest of the text.
        new Call("textregexreplace", TEXT, "a(.*b)?", "", "g"));
  }

  private static Object read(SqlType type, String text) {
    return TextFormats.read(type, -1, text, SessionContext.FOR_TEXTS);
  }

  private static Bytes bytes(String text) {
    return new Bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aCancelEndsACallThatHasBegun(Call call) {
    Vector[] arguments = new Vector[call.arguments().size()];
    for (int i = 0; i < arguments.length; i++) {
      var builder = new VectorBuilder(PhysicalType.OBJECT, 1);
      builder.add(call.arguments().get(i));
      arguments[i] = builder.build();
    }
    RowFunction function = Objects.requireNonNull(TABLE.function(call.function()));
    var kernel = new RowKernel(function, true, PhysicalType.OBJECT);

    assertThatThrownBy(() ->
            kernel.apply(arguments, 1, SessionContext.FOR_TEXTS, new CancelledAfterTheStart()))
        .hasMessage(SqlError.cancelled().getMessage());
  }

  private static final class CancelledAfterTheStart implements ExpressionMemory {
    private boolean started;

    @Override
    public void onAllocated(long bytes) {}

    @Override
    public void checkNotCancelled() {
      if (started) {
        throw SqlError.cancelled();
      }
      started = true;
    }
  }
}
