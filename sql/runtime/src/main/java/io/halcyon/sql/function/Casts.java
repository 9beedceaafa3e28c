package io.halcyon.sql.function;

import io.halcyon.sql.type.CatalogResource;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The built-in casts, and the search for a coercion path between two types.
///
/// It follows `CREATE CAST` in PostgreSQL's manual. A declared cast has priority, arrays are cast
/// element by element, and any type converts to and from string types through text I/O.
public final class Casts {
  private static final Map<Long, Cast> BY_TYPES = new HashMap<>();

  static {
    for (String[] row : CatalogResource.withExtensions("casts")) {
      Cast cast =
          new Cast(
              Integer.parseInt(row[0]),
              Integer.parseInt(row[1]),
              Integer.parseInt(row[2]),
              switch (row[3]) {
                case "i" -> Cast.Context.IMPLICIT;
                case "a" -> Cast.Context.ASSIGNMENT;
                default -> Cast.Context.EXPLICIT;
              },
              switch (row[4]) {
                case "f" -> Cast.Method.FUNCTION;
                case "b" -> Cast.Method.BINARY;
                default -> Cast.Method.INPUT_OUTPUT;
              });
      BY_TYPES.put(key(cast.source(), cast.target()), cast);
    }
  }

  private Casts() {}

  /// A coercion path from one type to another.
  public sealed interface Pathway {
    /// The types are binary coercible.
    record Relabel() implements Pathway {}

    /// A function converts it.
    record Call(Function function) implements Pathway {}

    /// Through text.
    record InputOutput() implements Pathway {}

    /// Each array element is converted by another path.
    record Elements(Pathway element) implements Pathway {}
  }

  private static long key(int source, int target) {
    return ((long) source << 32) | target;
  }

  /// Returns all casts, sorted by source and target type.
  public static List<Cast> all() {
    return BY_TYPES.values().stream()
        .sorted(Comparator.comparingInt(Cast::source).thenComparingInt(Cast::target))
        .toList();
  }

  /// Returns the cast between two types, or null.
  public static @Nullable Cast find(SqlType source, SqlType target) {
    return BY_TYPES.get(key(source.oid(), target.oid()));
  }

  /// Returns the coercion path between two types, or null if the context allows none.
  public static @Nullable Pathway pathway(SqlType source, SqlType target, Cast.Context context) {
    return pathway(source, target, context, UserCasts.NONE);
  }

  /// Like the other `pathway`, with user-defined casts.
  public static @Nullable Pathway pathway(
      SqlType source, SqlType target, Cast.Context context, UserCasts own) {
    if (source.equals(target)) {
      return new Pathway.Relabel();
    }
    @Nullable Cast cast = find(source, target);
    if (cast != null) {
      return context.compareTo(cast.context()) >= 0 ? of(cast) : null;
    }
    if (source.kind() == SqlType.Kind.RANGE && target.is(RangeType.of(source).multirange())) {
      return context == Cast.Context.EXPLICIT
          ? new Pathway.Call(RangeConstructors.cast(RangeType.of(source)))
          : null;
    }
    UserCasts.Defined defined = own.find(source, target);
    if (defined != null) {
      return context.compareTo(defined.context()) >= 0 ? defined.pathway() : null;
    }
    if (source.isComposite() && target.equals(Types.RECORD)) {
      return new Pathway.Relabel();
    }
    // Field by field, if the binder knows them.
    if (source.equals(Types.RECORD) && target.isComposite()) {
      return new Pathway.InputOutput();
    }
    if (target.isArray() && source.isArray() && !Types.isVector(target)) {
      @Nullable Pathway element =
          pathway(Types.elementOf(source), Types.elementOf(target), context, own);
      if (element != null) {
        return new Pathway.Elements(element);
      }
    }
    boolean fromText = context == Cast.Context.EXPLICIT && source.category() == 'S';
    boolean toText = context != Cast.Context.IMPLICIT && target.category() == 'S';
    return fromText || toText ? new Pathway.InputOutput() : null;
  }

  private static @Nullable Pathway of(Cast cast) {
    return switch (cast.method()) {
      case BINARY -> new Pathway.Relabel();
      case INPUT_OUTPUT -> new Pathway.InputOutput();
      case FUNCTION -> {
        @Nullable Function function = Functions.find(cast.function());
        yield function == null ? null : new Pathway.Call(function);
      }
    };
  }

  /// Returns whether `source` is implicitly binary coercible to `target`, which may be a
  /// pseudo-type.
  public static boolean binaryCoercible(SqlType source, SqlType target) {
    if (source.equals(target) || target.equals(Types.ANY) || target.equals(Types.ANYELEMENT)) {
      return true;
    }
    if (target.equals(Types.ANYARRAY) && source.isArray()) {
      return true;
    }
    if (target.equals(Types.ANYNONARRAY) && !source.isArray()) {
      return true;
    }
    @Nullable Cast cast = find(source, target);
    return cast != null
        && cast.method() == Cast.Method.BINARY
        && cast.context() == Cast.Context.IMPLICIT;
  }

  /// Returns whether a value of one type can be used as one of another without a conversion.
  public static boolean isBinaryCoercible(SqlType from, SqlType to) {
    return from.equals(to)
        || (from.physicalType() == to.physicalType()
            && pathway(from, to, Cast.Context.IMPLICIT) instanceof Pathway.Relabel);
  }
}
