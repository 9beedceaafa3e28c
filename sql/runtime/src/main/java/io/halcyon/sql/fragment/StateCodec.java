package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Point;
import io.halcyon.sql.value.TimeWithZone;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Serializes group keys and aggregate states as self-describing values: `type (OID, 0 for NULL) |
/// length | value`. Stateless.
public final class StateCodec {
  private static final int STATE_VALUES_MAX = 64;
  private static final Set<String> NOT_WRITTEN =
      Set.of("json", "jsonb", "jsonpath", "record", "tid");

  private StateCodec() {}

  /// Returns whether values of a type can be written.
  public static boolean writes(SqlType type) {
    return !type.isArray()
        && !type.isRanges()
        && type.details() == null
        && !NOT_WRITTEN.contains(type.name());
  }

  private static void write(@Nullable Object value, ByteSink scratch, ByteSink out) {
    if (value == null) {
      out.unsigned(0);
      return;
    }
    SqlType type = typeOf(value);
    scratch.reset();
    ValueCodec.writeAny(type, value, scratch);
    out.unsigned(type.oid());
    out.unsigned(scratch.length());
    out.append(scratch);
  }

  public static @Nullable Object read(ByteSource in) {
    int oid = (int) in.unsigned();
    return oid == 0 ? null : ValueCodec.readAny(Types.byOid(oid), in.slice((int) in.unsigned()));
  }

  /// Writes a group: its key values, then the length-prefixed state of each aggregate.
  public static void writeGroup(
      @Nullable Object[] keys, List<@Nullable Object[]> states, ByteSink out) {
    ByteSink scratch = new ByteSink();
    for (Object key : keys) {
      write(key, scratch, out);
    }
    for (@Nullable Object[] state : states) {
      out.unsigned(state.length);
      for (Object value : state) {
        write(value, scratch, out);
      }
    }
  }

  /// Reads a group and merges it into `into`.
  public static void readGroup(ByteSource in, GroupStates into) {
    @Nullable Object[] keys = new @Nullable Object[into.keys().size()];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = read(in);
    }
    List<@Nullable Object[]> states = new ArrayList<>();
    for (int i = 0; i < into.aggregates().size(); i++) {
      long length = in.unsigned();
      if (length < 0 || length > STATE_VALUES_MAX) {
        throw ValueCodec.corrupted("state");
      }
      @Nullable Object[] state = new @Nullable Object[(int) length];
      for (int j = 0; j < state.length; j++) {
        state[j] = read(in);
      }
      states.add(state);
    }
    into.absorb(keys, states);
  }

  /// Returns a type with the same Java representation as a value.
  private static SqlType typeOf(Object value) {
    return switch (value) {
      case Boolean _ -> Types.BOOL;
      case Integer _ -> Types.INT4;
      case Long _ -> Types.INT8;
      case Double _ -> Types.FLOAT8;
      case String _ -> Types.TEXT;
      case Numeric _ -> Types.byOid(Types.NUMERIC_OID);
      case Bytes _ -> Types.BYTEA;
      case UUID _ -> Types.UUID;
      case Point _ -> Types.POINT;
      case DenseVector _ -> Types.VECTOR;
      case Cube _ -> Types.CUBE;
      case Interval _ -> Types.byOid(Types.INTERVAL_OID);
      case TimeWithZone _ -> Types.byOid(Types.TIMETZ_OID);
      case TsVector _ -> Types.TSVECTOR;
      case TsQuery _ -> Types.TSQUERY;
      case BitString _ -> Types.byOid(Types.VARBIT_OID);
      default -> throw new IllegalArgumentException("no state: " + value.getClass());
    };
  }
}
