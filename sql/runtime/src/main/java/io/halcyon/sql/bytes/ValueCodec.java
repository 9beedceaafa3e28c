package io.halcyon.sql.bytes;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.JsonText;
import io.halcyon.sql.text.scalar.QueryText;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.BoundOrder;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.ParsedQuery;
import io.halcyon.sql.value.Point;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Tid;
import io.halcyon.sql.value.TimeWithZone;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsVector;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Encodes values that are represented as objects. The row codec stores numbers and booleans
/// itself. Stateless.
///
/// | type | bytes |
/// |---|---|
/// | string types, json, xml | UTF-8 |
/// | bytea, macaddr, macaddr8 | unchanged |
/// | point | see {@link Point#toBytes} |
/// | tsvector, tsquery | see {@link SearchBytes} |
/// | inet, cidr | see {@link io.halcyon.sql.value.Network} |
/// | uuid | 16 |
/// | vector | see {@link DenseVector#toBytes} |
/// | numeric | `00 \| scale \| unscaled value, two's complement`, or 01, 02, 03: Infinity, -Infinity, NaN |
/// | interval | months, days, microseconds |
/// | timetz | microseconds, zone |
/// | cube | see {@link Cube#toBytes} |
/// | ltree, lquery, ltxtquery, query_int | their text |
/// | jsonb, hstore | JSON text, parsed again when it is read |
/// | bit, varbit | its digits |
/// | ranges, multiranges | the bounds of each part: 0 or 1 for below or above all, else `2 (length + 1) + whether above \| bytes` |
/// | composite types | each field that is not NULL: `field number \| length \| bytes` |
/// | arrays | dimensions, each length and lower bound, then each element: 0 for NULL, or `length + 1 \| bytes` |
///
/// Numbers without a size are varints, zigzag-encoded if they are signed.
public final class ValueCodec {
  private static final int FINITE = 0;
  private static final Set<String> OBJECTS =
      Set.of(
          "text",
          "varchar",
          "name",
          "char",
          "bpchar",
          "json",
          "bytea",
          "inet",
          "cidr",
          "macaddr",
          "macaddr8",
          "point",
          "xml",
          "uuid",
          "vector",
          "numeric",
          "interval",
          "timetz",
          "jsonb",
          "citext",
          "hstore",
          "ltree",
          "lquery",
          "ltxtquery",
          "query_int",
          "cube",
          "tsvector",
          "tsquery",
          "bit",
          "varbit");

  private ValueCodec() {}

  /// Returns whether values of a type can be encoded and decoded. Those of type `record` cannot.
  public static boolean writes(SqlType type) {
    return type.isContainer()
        ? type.withMembers().stream().allMatch(ValueCodec::writesOwnPart)
        : writesOwnPart(type);
  }

  /// Like {@link #writes}, for values that stay in the router: spill files and temporary tables.
  public static boolean writesLocally(SqlType type) {
    return writes(type) || type.equals(Types.TID) || type.elementOid() == Types.TID.oid();
  }

  private static boolean writesOwnPart(SqlType type) {
    if (type.isContainer()) {
      return type.fields().stream().allMatch(field -> field.number() > 0);
    }
    return type.isArray()
        ? writes(Types.elementOf(type))
        : type.physicalType() != PhysicalType.OBJECT
            || type.isRanges()
            || (type.kind() == SqlType.Kind.BASE && OBJECTS.contains(type.name()));
  }

  public static void write(SqlType type, Object value, ByteSink out) {
    switch (value) {
      case String text -> out.utf8(text);
      case Bytes(byte[] bytes) -> out.bytes(bytes);
      case UUID uuid -> {
        out.fixed64(uuid.getMostSignificantBits());
        out.fixed64(uuid.getLeastSignificantBits());
      }
      case Numeric numeric -> numeric(numeric, out);
      case DenseVector vector -> out.bytes(vector.toBytes());
      case Interval(int months, int days, long micros) -> {
        out.signed(months);
        out.signed(days);
        out.signed(micros);
      }
      case TimeWithZone(long micros, int zone) -> {
        out.signed(micros);
        out.signed(zone);
      }
      case Tid tid -> out.bytes(tid.number().toByteArray());
      case Cube cube -> out.bytes(cube.toBytes());
      case ParsedQuery query -> out.utf8(query.toString());
      case Json json -> out.utf8(JsonText.write(json));
      case BitString(String digits) -> out.utf8(digits);
      case Point point -> out.bytes(point.toBytes());
      case TsVector vector -> out.bytes(SearchBytes.write(vector));
      case TsQuery query -> out.bytes(SearchBytes.write(query));
      case SqlArray array ->
          array(type.isContainer() ? Types.elementOf(type) : array.elementType(), array, out);
      case Row row when type.isComposite() -> CompositeCodec.write(type, row, out);
      case Ranges ranges -> ranges(RangeType.of(type).subtype(), ranges, out);
      default -> throw SqlError.unsupported("storing values of type " + type);
    }
  }

  private static void numeric(Numeric numeric, ByteSink out) {
    if (!numeric.isFinite()) {
      out.octet(numeric.isNan() ? 3 : numeric.signum() > 0 ? 1 : 2);
      return;
    }
    out.octet(FINITE);
    out.unsigned(numeric.scale());
    if (!numeric.isCompact()) {
      out.bytes(numeric.decimal().unscaledValue().toByteArray());
      return;
    }
    long digits = numeric.unscaled();
    int bits = Long.SIZE - Long.numberOfLeadingZeros(digits < 0 ? ~digits : digits);
    for (int shift = bits / Byte.SIZE * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      out.octet((int) (digits >> shift));
    }
  }

  private static void array(SqlType elementType, SqlArray array, ByteSink out) {
    out.unsigned(array.dimensions());
    for (int i = 0; i < array.dimensions(); i++) {
      out.unsigned(array.lengths()[i]);
      out.signed(array.lowerBounds()[i]);
    }
    ByteSink element = new ByteSink();
    for (Object value : array.elements()) {
      if (value == null) {
        out.unsigned(0);
      } else {
        element.reset();
        writeAny(elementType, value, element);
        out.unsigned(element.length() + 1L);
        out.append(element);
      }
    }
  }

  private static void ranges(SqlType subtype, Ranges ranges, ByteSink out) {
    ByteSink bytes = new ByteSink();
    for (Range part : ranges.parts()) {
      for (Cut cut : List.of(part.lower(), part.upper())) {
        Object value = cut.value();
        bytes.reset();
        if (value != null) {
          writeAny(subtype, value, bytes);
        }
        out.unsigned((value == null ? 0 : 2L * (bytes.length() + 1)) + (cut.above() ? 1 : 0));
        out.append(bytes);
      }
    }
  }

  private static Ranges ranges(SqlType type, ByteSource in) {
    RangeType ranges = RangeType.of(type);
    SqlType subtype = ranges.subtype();
    BoundOrder order = BoundOrder.of(ranges);
    List<Range> parts = new ArrayList<>();
    while (in.remaining() > 0) {
      parts.add(new Range(cut(subtype, in).orderedBy(order), cut(subtype, in).orderedBy(order)));
    }
    Multirange all = new Multirange(parts);
    return type.kind() == SqlType.Kind.RANGE ? all.hull() : all;
  }

  private static Cut cut(SqlType subtype, ByteSource in) {
    long head = in.unsigned();
    return new Cut(
        head < 2 ? null : readAny(subtype, in.slice((int) (head / 2 - 1))), head % 2 == 1);
  }

  /// Returns whether two values have the same encoding. Equal values may differ in it.
  public static boolean identical(SqlType type, @Nullable Object one, @Nullable Object other) {
    if (one == null
        || !one.equals(other)
        || type.physicalType() != PhysicalType.OBJECT
        || one instanceof String) {
      return Objects.equals(one, other);
    }
    ByteSink these = new ByteSink();
    ByteSink those = new ByteSink();
    write(type, one, these);
    write(type, Objects.requireNonNull(other), those);
    return Arrays.equals(these.toBytes(), those.toBytes());
  }

  /// Writes a value of any physical type.
  public static void writeAny(SqlType type, Object value, ByteSink out) {
    switch (value) {
      case Boolean truth -> out.octet(truth ? 1 : 0);
      case Integer number -> out.signed(number);
      case Long number -> out.signed(number);
      case Double number -> out.fixed64(Double.doubleToRawLongBits(number));
      default -> write(type, value, out);
    }
  }

  /// Reads one value, which occupies all of `in`.
  public static Object read(SqlType type, ByteSource in) {
    if (type.isArray()) {
      return array(type, in);
    }
    if (type.isRanges()) {
      return ranges(type, in);
    }
    if (type.isComposite()) {
      return CompositeCodec.read(type, in);
    }
    return switch (type.name()) {
      case "bytea", "inet", "cidr", "macaddr", "macaddr8" -> new Bytes(in.rest());
      case "point" -> Point.read(ByteBuffer.wrap(in.rest()));
      case "uuid" -> new UUID(in.fixed64(), in.fixed64());
      case "numeric" -> numeric(in);
      case "vector" -> DenseVector.read(ByteBuffer.wrap(in.rest()));
      case "interval" -> new Interval((int) in.signed(), (int) in.signed(), in.signed());
      case "timetz" -> new TimeWithZone(in.signed(), (int) in.signed());
      case "tid" -> new Tid(new BigInteger(in.rest()));
      case "cube" -> Cube.read(ByteBuffer.wrap(in.rest()));
      case "lquery", "ltxtquery", "query_int" -> QueryText.read(type, in.utf8());
      case "jsonb", "hstore" -> JsonText.readStored(in.utf8());
      case "bit", "varbit" -> new BitString(in.utf8());
      case "tsvector" -> SearchBytes.readVector(ByteBuffer.wrap(in.rest()));
      case "tsquery" -> SearchBytes.readQuery(ByteBuffer.wrap(in.rest()));
      default -> in.utf8();
    };
  }

  private static Numeric numeric(ByteSource in) {
    return switch (in.octet()) {
      case FINITE -> {
        int scale = (int) in.unsigned();
        if (in.remaining() > Long.BYTES) {
          yield Numeric.of(new BigDecimal(new BigInteger(in.rest()), scale));
        }
        long digits = (byte) in.octet();
        while (in.remaining() > 0) {
          digits = (digits << Byte.SIZE) | in.octet();
        }
        yield Numeric.of(digits, scale);
      }
      case 1 -> Numeric.INFINITY;
      case 2 -> Numeric.MINUS_INFINITY;
      case 3 -> Numeric.NAN;
      default -> throw corrupted("numeric");
    };
  }

  private static SqlArray array(SqlType type, ByteSource in) {
    SqlType elementType = Types.elementOf(type);
    int dimensions = (int) in.unsigned();
    if (dimensions < 0 || dimensions > SqlArray.DIMENSIONS_MAX) {
      throw corrupted("array");
    }
    int[] lengths = new int[dimensions];
    int[] lowerBounds = new int[dimensions];
    long count = dimensions == 0 ? 0 : 1;
    for (int i = 0; i < dimensions; i++) {
      lengths[i] = (int) in.unsigned();
      lowerBounds[i] = (int) in.signed();
      count *= lengths[i];
    }
    if (count < 0 || count > in.remaining()) {
      throw corrupted("array");
    }
    @Nullable Object[] elements = new @Nullable Object[(int) count];
    for (int i = 0; i < elements.length; i++) {
      long length = in.unsigned();
      elements[i] = length == 0 ? null : readAny(elementType, in.slice((int) length - 1));
    }
    return new SqlArray(elementType, lengths, lowerBounds, elements);
  }

  /// Reads a value that {@link #writeAny} wrote, which occupies all of `in`.
  public static Object readAny(SqlType type, ByteSource in) {
    return switch (type.physicalType()) {
      case BOOLEAN -> in.octet() != 0;
      case INT -> (int) in.signed();
      case LONG -> in.signed();
      case DOUBLE -> Double.longBitsToDouble(in.fixed64());
      case OBJECT -> read(type, in);
    };
  }

  public static SqlError corrupted(String what) {
    return new SqlError(SqlState.DATA_CORRUPTED, "stored " + what + " is damaged");
  }
}
