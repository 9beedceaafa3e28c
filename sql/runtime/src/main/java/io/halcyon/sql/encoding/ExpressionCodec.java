package io.halcyon.sql.encoding;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.TypeCodec;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.ZoneVariants;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serializes bound expressions. Functions and types are identified by PostgreSQL's OIDs, so
/// routers and nodes of different releases agree on them.
///
/// Only expressions whose result depends on the row alone are supported: no subqueries, session
/// settings or clock. Constants must already be folded. Stateless.
public final class ExpressionCodec {
  /// The position of deserialized expressions, which have no source text.
  public static final Position NOWHERE = new Position(0);

  private static final int DEPTH_MAX = 200;

  /// The tag that starts each expression. Codes are never reused.
  private enum Kind {
    COLUMN(1),
    CONSTANT(2),
    CALL(3),
    AND(4),
    OR(5),
    NOT(6),
    IS_NULL(7),
    IS_TRUTH(8),
    DISTINCT_FROM(9),
    QUANTIFIED_ARRAY(10),
    CASE(11),
    PLACEHOLDER(12),
    COALESCE(13),
    NULL_IF(14),
    EXTREME(15),
    RELABEL(16),
    TEXT_CONVERSION(17);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    static Kind of(int code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw ValueCodec.corrupted("expression");
    }
  }

  private static final int ASCII_ONLY = 1 << 30;
  private static final int IN_ZONE = 1 << 29;

  /// The text of a float depends on `extra_float_digits`, but its parsing does not.
  private static final Set<SqlType> WRITTEN_WITHOUT_SETTINGS =
      Set.of(
          Types.TEXT,
          Types.VARCHAR,
          Types.INT2,
          Types.INT4,
          Types.INT8,
          Types.NUMERIC,
          Types.BOOL,
          Types.UUID);

  private static final Set<SqlType> READ_WITHOUT_SETTINGS =
      Stream.concat(WRITTEN_WITHOUT_SETTINGS.stream(), Stream.of(Types.FLOAT4, Types.FLOAT8))
          .collect(Collectors.toUnmodifiableSet());

  private ExpressionCodec() {}

  /// Returns whether an expression can be serialized.
  ///
  /// @param width the number of input columns
  public static boolean writes(BoundExpression expression, int width) {
    return writes(expression, width, 0);
  }

  private static boolean writes(BoundExpression expression, int width, int depth) {
    boolean own =
        switch (expression) {
          case BoundExpression.Column column -> column.levelsUp() == 0 && column.index() < width;
          case BoundExpression.Call call ->
              !call.variadicArray() && !SearchObjects.needsCatalog(call);
          case BoundExpression.TextConversion(_, var type, _, var operand) ->
              READ_WITHOUT_SETTINGS.contains(type)
                  && WRITTEN_WITHOUT_SETTINGS.contains(operand.type());
          case BoundExpression.Constant constant ->
              constant.value() == null || ValueCodec.writes(constant.type());
          case BoundExpression.And _,
              BoundExpression.Or _,
              BoundExpression.Not _,
              BoundExpression.IsNull _,
              BoundExpression.IsTruth _,
              BoundExpression.DistinctFrom _,
              BoundExpression.QuantifiedArray _,
              BoundExpression.Case _,
              BoundExpression.Placeholder _,
              BoundExpression.Coalesce _,
              BoundExpression.NullIf _,
              BoundExpression.Extreme _,
              BoundExpression.Relabel _ ->
              true;
          default -> false;
        };
    // Shards do not know user-defined types.
    return own
        && expression.type().details() == null
        && depth <= DEPTH_MAX
        && BoundTrees.functions(expression).stream().allMatch(ExpressionCodec::isSameEverywhere)
        && BoundTrees.allChildren(expression, child -> writes(child, width, depth + 1));
  }

  /// A shard knows nothing of the session, such as its time zone.
  private static boolean isSameEverywhere(Function function) {
    return function.volatility() == Function.Volatility.IMMUTABLE
        && !function.readsSettings()
        && !function.returnsSet()
        && Kernels.has(function)
        // Password hashing is slow by design, and would stall a node.
        && !Extension.isPasswordOrCipher(function)
        && Functions.find(function.id()) != null;
  }

  private static int code(Function function) {
    return function.id()
        | (function.asciiOnly() ? ASCII_ONLY : 0)
        | (ZoneVariants.isVariant(function) ? IN_ZONE : 0);
  }

  /// Writes an expression that {@link #writes} has accepted.
  public static void write(BoundExpression expression, ByteSink out) {
    switch (expression) {
      case BoundExpression.Column column -> {
        head(Kind.COLUMN, column, out);
        out.unsigned(column.index());
      }
      case BoundExpression.Constant constant -> {
        head(Kind.CONSTANT, constant, out);
        value(constant.type(), constant.value(), out);
      }
      case BoundExpression.Call call -> {
        head(Kind.CALL, call, out);
        out.unsigned(code(call.function()));
        all(call.arguments(), out);
      }
      case BoundExpression.And(_, var operands) -> {
        out.octet(Kind.AND.code);
        all(operands, out);
      }
      case BoundExpression.Or(_, var operands) -> {
        out.octet(Kind.OR.code);
        all(operands, out);
      }
      case BoundExpression.Not(_, var operand) -> {
        out.octet(Kind.NOT.code);
        write(operand, out);
      }
      case BoundExpression.IsNull(_, var operand, boolean negated) -> {
        out.octet(Kind.IS_NULL.code);
        truth(negated, out);
        write(operand, out);
      }
      case BoundExpression.IsTruth(_, var operand, var expected, boolean negated) -> {
        out.octet(Kind.IS_TRUTH.code);
        out.octet(expected == null ? 2 : expected ? 1 : 0);
        truth(negated, out);
        write(operand, out);
      }
      case BoundExpression.DistinctFrom(_, var equality, var left, var right, boolean negated) -> {
        out.octet(Kind.DISTINCT_FROM.code);
        out.unsigned(equality.id());
        truth(negated, out);
        all(List.of(left, right), out);
      }
      case BoundExpression.QuantifiedArray(_, var function, boolean all, var left, var array) -> {
        out.octet(Kind.QUANTIFIED_ARRAY.code);
        out.unsigned(code(function));
        truth(all, out);
        all(List.of(left, array), out);
      }
      default -> writeMore(expression, out);
    }
  }

  private static void writeMore(BoundExpression expression, ByteSink out) {
    switch (expression) {
      case BoundExpression.Case branches -> {
        head(Kind.CASE, branches, out);
        out.unsigned(branches.slot());
        BoundExpression operand = branches.operand();
        truth(operand != null, out);
        if (operand != null) {
          write(operand, out);
        }
        out.unsigned(branches.whens().size());
        for (BoundExpression.When when : branches.whens()) {
          write(when.condition(), out);
          write(when.result(), out);
        }
        write(branches.otherwise(), out);
      }
      case BoundExpression.Placeholder placeholder -> {
        head(Kind.PLACEHOLDER, placeholder, out);
        out.unsigned(placeholder.slot());
      }
      case BoundExpression.Coalesce coalesce -> {
        head(Kind.COALESCE, coalesce, out);
        all(coalesce.operands(), out);
      }
      case BoundExpression.NullIf nullIf -> {
        head(Kind.NULL_IF, nullIf, out);
        out.unsigned(nullIf.equality().id());
        all(List.of(nullIf.left(), nullIf.right()), out);
      }
      case BoundExpression.Extreme extreme -> {
        head(Kind.EXTREME, extreme, out);
        truth(extreme.greatest(), out);
        all(extreme.operands(), out);
      }
      case BoundExpression.Relabel relabel -> {
        head(Kind.RELABEL, relabel, out);
        write(relabel.operand(), out);
      }
      case BoundExpression.TextConversion cast -> {
        head(Kind.TEXT_CONVERSION, cast, out);
        write(cast.operand(), out);
      }
      default -> throw new IllegalArgumentException("not for shards: " + expression);
    }
  }

  private static void head(Kind kind, BoundExpression expression, ByteSink out) {
    out.octet(kind.code);
    TypeCodec.writeEvaluated(expression.type(), out);
    out.signed(expression.modifier());
  }

  private static void all(List<BoundExpression> expressions, ByteSink out) {
    out.unsigned(expressions.size());
    expressions.forEach(expression -> write(expression, out));
  }

  private static void truth(boolean value, ByteSink out) {
    out.octet(value ? 1 : 0);
  }

  /// Writes a value of a type that the reader knows.
  public static void value(SqlType type, @Nullable Object value, ByteSink out) {
    if (value == null) {
      out.unsigned(0);
      return;
    }
    ByteSink bytes = new ByteSink();
    ValueCodec.writeAny(type, value, bytes);
    out.unsigned(bytes.length() + 1L);
    out.append(bytes);
  }

  /// Reads the output of {@link #value}.
  public static @Nullable Object value(SqlType type, ByteSource in) {
    int length = (int) in.unsigned();
    return length == 0 ? null : ValueCodec.readAny(type, in.slice(length - 1));
  }

  /// Reads an expression.
  ///
  /// @throws io.halcyon.sql.error.SqlError if it is malformed, or calls a function unknown to this
  ///   process
  public static BoundExpression read(ByteSource in) {
    return new Reading(in).expression(0);
  }

  /// The decoder of one expression.
  private record Reading(ByteSource in) {
    BoundExpression expression(int depth) {
      if (depth > DEPTH_MAX) {
        throw ValueCodec.corrupted("expression");
      }
      Kind kind = Kind.of(in.octet());
      return switch (kind) {
        case AND -> new BoundExpression.And(NOWHERE, all(depth));
        case OR -> new BoundExpression.Or(NOWHERE, all(depth));
        case NOT -> new BoundExpression.Not(NOWHERE, expression(depth + 1));
        case IS_NULL -> {
          boolean negated = truth();
          yield new BoundExpression.IsNull(NOWHERE, expression(depth + 1), negated);
        }
        case IS_TRUTH -> {
          int expected = in.octet();
          boolean negated = truth();
          yield new BoundExpression.IsTruth(
              NOWHERE, expression(depth + 1), expected == 2 ? null : expected == 1, negated);
        }
        case DISTINCT_FROM -> {
          Function equality = function();
          boolean negated = truth();
          List<BoundExpression> sides = all(depth, 2);
          yield new BoundExpression.DistinctFrom(
              NOWHERE, equality, sides.getFirst(), sides.getLast(), negated);
        }
        case QUANTIFIED_ARRAY -> {
          Function function = function();
          boolean every = truth();
          List<BoundExpression> sides = all(depth, 2);
          yield new BoundExpression.QuantifiedArray(
              NOWHERE, function, every, sides.getFirst(), sides.getLast());
        }
        case COLUMN,
            CONSTANT,
            CALL,
            CASE,
            PLACEHOLDER,
            COALESCE,
            NULL_IF,
            EXTREME,
            RELABEL,
            TEXT_CONVERSION ->
            typed(kind, TypeCodec.readEvaluated(in), (int) in.signed(), depth);
      };
    }

    private BoundExpression typed(Kind kind, SqlType type, int modifier, int depth) {
      return switch (kind) {
        case COLUMN ->
            new BoundExpression.Column(NOWHERE, type, modifier, 0, (int) in.unsigned(), "", "");
        case CONSTANT -> new BoundExpression.Constant(NOWHERE, type, modifier, value(type, in));
        case CALL -> {
          Function function = function();
          yield new BoundExpression.Call(NOWHERE, function, type, modifier, all(depth), false);
        }
        case CASE -> branches(type, modifier, depth);
        case PLACEHOLDER ->
            new BoundExpression.Placeholder(NOWHERE, type, modifier, (int) in.unsigned());
        case COALESCE -> new BoundExpression.Coalesce(NOWHERE, type, modifier, all(depth));
        case NULL_IF -> {
          Function equality = function();
          List<BoundExpression> sides = all(depth, 2);
          yield new BoundExpression.NullIf(
              NOWHERE, type, modifier, equality, sides.getFirst(), sides.getLast());
        }
        case EXTREME -> {
          boolean greatest = truth();
          yield new BoundExpression.Extreme(NOWHERE, type, modifier, greatest, all(depth));
        }
        case TEXT_CONVERSION ->
            new BoundExpression.TextConversion(NOWHERE, type, modifier, expression(depth + 1));
        default -> new BoundExpression.Relabel(NOWHERE, type, modifier, expression(depth + 1));
      };
    }

    private BoundExpression branches(SqlType type, int modifier, int depth) {
      int slot = (int) in.unsigned();
      BoundExpression operand = truth() ? expression(depth + 1) : null;
      int count = count();
      List<BoundExpression.When> whens = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        whens.add(new BoundExpression.When(expression(depth + 1), expression(depth + 1)));
      }
      return new BoundExpression.Case(
          NOWHERE, type, modifier, operand, slot, whens, expression(depth + 1));
    }

    private Function function() {
      int code = (int) in.unsigned();
      Function function = Functions.find(code & ~(ASCII_ONLY | IN_ZONE));
      if (function != null && (code & IN_ZONE) != 0) {
        function = ZoneVariants.of(function);
      }
      if (function == null) {
        throw ValueCodec.corrupted("function");
      }
      return (code & ASCII_ONLY) == 0 ? function : function.forAsciiOnly();
    }

    private boolean truth() {
      return in.octet() != 0;
    }

    private int count() {
      long count = in.unsigned();
      if (count < 0 || count > in.remaining()) {
        throw ValueCodec.corrupted("expression");
      }
      return (int) count;
    }

    private List<BoundExpression> all(int depth) {
      int count = count();
      List<BoundExpression> all = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        all.add(expression(depth + 1));
      }
      return all;
    }

    private List<BoundExpression> all(int depth, int expected) {
      List<BoundExpression> all = all(depth);
      if (all.size() != expected) {
        throw ValueCodec.corrupted("expression");
      }
      return all;
    }
  }
}
