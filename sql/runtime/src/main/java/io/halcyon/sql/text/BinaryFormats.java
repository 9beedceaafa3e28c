package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bytes.SearchBytes;
import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.jsonpath.JsonPath;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.text.scalar.JsonText;
import io.halcyon.sql.text.scalar.MacAddressText;
import io.halcyon.sql.text.scalar.StringText;
import io.halcyon.sql.text.scalar.XmlText;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Lsn;
import io.halcyon.sql.value.Network;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.ParsedQuery;
import io.halcyon.sql.value.Point;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Tid;
import io.halcyon.sql.value.TimeWithZone;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsVector;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Values in PostgreSQL's binary format (the send and receive functions of its types). Stateless.
public final class BinaryFormats {
  private static final BigInteger BASE = BigInteger.valueOf(10_000);
  private static final int DIGITS = 4;
  private static final int NEGATIVE = 0x4000;
  private static final int NAN = 0xC000;
  private static final int INFINITY = 0xD000;
  private static final int MINUS_INFINITY = 0xF000;
  private static final int SCALE_MAX = 0x3FFF;
  private static final byte VERSION = 1;

  private BinaryFormats() {}

  /// @throws SqlError if the type has no binary format here (0A000)
  public static byte[] write(SqlType type, Object value, Encoding encoding) {
    requireUtf8(type, encoding);
    return switch (value) {
      case Boolean truth -> new byte[] {(byte) (truth ? 1 : 0)};
      case Integer number ->
          type.equals(Types.INT2)
              ? ByteBuffer.allocate(2).putShort(number.shortValue()).array()
              : ByteBuffer.allocate(4).putInt(number).array();
      case Long number -> ofLong(type, number);
      case Tid _ ->
          throw SqlError.unsupported("type tid in binary format")
              .withHint("A ctid does not fit its six bytes. Cast it to text.");
      case Lsn(long position) -> ofLong(Types.INT8, position);
      case Double place when type.kind() == SqlType.Kind.ENUM ->
          write(type, type.labels().text(place), encoding);
      case Double number ->
          type.equals(Types.FLOAT4)
              ? ByteBuffer.allocate(4).putFloat(number.floatValue()).array()
              : ByteBuffer.allocate(8).putDouble(number).array();
      case String text when type.equals(Types.CHAR) ->
          new byte[] {text.isEmpty() ? 0 : (byte) text.charAt(0)};
      case String path when type.equals(Types.LTREE) -> versioned(encoding.encode(path));
      case ParsedQuery query -> versioned(encoding.encode(query.toString()));
      case Cube cube -> cube.toBytes();
      case String text when type.equals(Types.XML) -> encoding.encode(XmlText.write(text));
      case String text -> encoding.encode(text);
      case Bytes bytes when Types.isNetwork(type) -> network(type, Network.of(bytes));
      case Bytes(byte[] bytes) -> bytes;
      case UUID uuid ->
          ByteBuffer.allocate(16)
              .putLong(uuid.getMostSignificantBits())
              .putLong(uuid.getLeastSignificantBits())
              .array();
      case Numeric numeric -> numeric(numeric);
      case DenseVector vector -> vector.toBytes();
      case Interval(int months, int days, long micros) ->
          ByteBuffer.allocate(16).putLong(micros).putInt(days).putInt(months).array();
      case TimeWithZone(long micros, int zone) ->
          ByteBuffer.allocate(12).putLong(micros).putInt(zone).array();
      case Json.Members pairs when type.equals(Types.HSTORE) ->
          HstoreFormats.writeBinary(pairs, encoding);
      case Json json -> versioned(encoding.encode(JsonText.write(json)));
      case SqlArray array -> array(array, encoding);
      case Row row -> row(type, row, encoding);
      case Ranges ranges -> BinaryRanges.write(RangeType.of(type), ranges, encoding);
      case BitString bits -> bits(bits);
      case Point point -> point.toBytes();
      case TsVector vector -> SearchBytes.write(vector);
      case TsQuery query -> SearchBytes.write(query);
      case JsonPath path -> versioned(encoding.encode(path.toString()));
      default -> throw SqlError.unsupported("type " + type + " in binary format");
    };
  }

  private static byte[] ofLong(SqlType type, long value) {
    boolean wide =
        switch (type.oid()) {
          case Types.INT8_OID, Types.TIME_OID, Types.TIMESTAMP_OID, Types.TIMESTAMPTZ_OID -> true;
          case Types.XID8_OID, Types.MONEY_OID -> true;
          default -> false;
        };
    return wide
        ? ByteBuffer.allocate(8).putLong(value).array()
        : ByteBuffer.allocate(4).putInt((int) value).array();
  }

  private static byte[] versioned(byte[] text) {
    return ByteBuffer.allocate(text.length + 1).put(VERSION).put(text).array();
  }

  private static byte[] bits(BitString bits) {
    String digits = bits.digits();
    byte[] bytes = new byte[Math.ceilDiv(digits.length(), Byte.SIZE)];
    for (int i = digits.indexOf('1'); i >= 0; i = digits.indexOf('1', i + 1)) {
      bytes[i / Byte.SIZE] |= (byte) (0x80 >> (i % Byte.SIZE));
    }
    return ByteBuffer.allocate(4 + bytes.length).putInt(digits.length()).put(bytes).array();
  }

  /// Clients expect the types that the catalog declares for the fields of a composite type.
  private static byte[] row(SqlType type, Row row, Encoding encoding) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writeInt(row.values().length, out);
    for (int i = 0; i < row.values().length; i++) {
      SqlType field = row.types().get(i);
      boolean declared =
          type.isComposite()
              && i < type.fields().size()
              && type.fields().get(i).type().equals(field);
      writeInt(declared ? type.fields().get(i).type().declaredOid() : field.oid(), out);
      writePart(row.types().get(i), row.values()[i], encoding, out);
    }
    return out.toByteArray();
  }

  static void writeInt(int value, ByteArrayOutputStream out) {
    out.writeBytes(ByteBuffer.allocate(4).putInt(value).array());
  }

  static void writePart(
      SqlType type, @Nullable Object part, Encoding encoding, ByteArrayOutputStream out) {
    byte[] bytes = part == null ? null : write(type, part, encoding);
    writeInt(bytes == null ? -1 : bytes.length, out);
    if (bytes != null) {
      out.writeBytes(bytes);
    }
  }

  private static byte[] numeric(Numeric numeric) {
    if (!numeric.isFinite()) {
      int sign = numeric.isNan() ? NAN : numeric.signum() > 0 ? INFINITY : MINUS_INFINITY;
      return ByteBuffer.allocate(8).putInt(0).putShort((short) sign).putShort((short) 0).array();
    }
    BigDecimal decimal = numeric.decimal();
    int scale = decimal.scale();
    int padded = (scale + DIGITS - 1) / DIGITS * DIGITS;
    BigInteger rest = decimal.setScale(padded).unscaledValue().abs();
    List<Integer> groups = new ArrayList<>();
    while (rest.signum() > 0) {
      BigInteger[] parts = rest.divideAndRemainder(BASE);
      groups.addFirst(parts[1].intValue());
      rest = parts[0];
    }
    int weight = groups.size() - 1 - padded / DIGITS;
    while (!groups.isEmpty() && groups.getLast() == 0) {
      groups.removeLast();
    }
    ByteBuffer out = ByteBuffer.allocate(8 + 2 * groups.size());
    out.putShort((short) groups.size());
    out.putShort((short) (groups.isEmpty() ? 0 : weight));
    out.putShort((short) (decimal.signum() < 0 ? NEGATIVE : 0));
    out.putShort((short) scale);
    groups.forEach(group -> out.putShort(group.shortValue()));
    return out.array();
  }

  private static byte[] array(SqlArray array, Encoding encoding) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    boolean nulls = false;
    for (Object element : array.elements()) {
      nulls |= element == null;
    }
    ByteBuffer head = ByteBuffer.allocate(12 + 8 * array.dimensions());
    head.putInt(array.dimensions()).putInt(nulls ? 1 : 0).putInt(array.elementType().oid());
    for (int i = 0; i < array.dimensions(); i++) {
      head.putInt(array.lengths()[i]).putInt(array.lowerBounds()[i]);
    }
    out.writeBytes(head.array());
    for (Object element : array.elements()) {
      writePart(array.elementType(), element, encoding, out);
    }
    return out.toByteArray();
  }

  /// @throws SqlError 22P03 if the bytes are not a valid value of the type
  public static Object read(SqlType type, byte[] bytes, Encoding encoding) {
    try {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      Object value = read(type, in, encoding);
      if (in.hasRemaining()) {
        throw malformed();
      }
      return value;
    } catch (BufferUnderflowException e) {
      throw malformed();
    }
  }

  static SqlError malformed() {
    return new SqlError(SqlState.INVALID_BINARY_REPRESENTATION, "incorrect binary data format");
  }

  private static Object read(SqlType type, ByteBuffer in, Encoding encoding) {
    if (type.isArray()) {
      return readArray(type, in, encoding);
    }
    if (type.kind() == SqlType.Kind.RANGE) {
      return BinaryRanges.readRange(RangeType.of(type), in, encoding);
    }
    if (type.kind() == SqlType.Kind.MULTIRANGE) {
      return BinaryRanges.readMultirange(RangeType.of(type), in, encoding);
    }
    if (type.isComposite()) {
      return readRow(type, in, encoding);
    }
    if (type.kind() == SqlType.Kind.ENUM || type.equals(Types.JSON)) {
      return TextFormats.read(type, -1, encoding.decode(rest(in)), SessionContext.FOR_TEXTS);
    }
    requireUtf8(type, encoding);
    return switch (type.name()) {
      case "bool" -> in.get() != 0;
      case "int2" -> (int) in.getShort();
      case "int4" -> in.getInt();
      case "int8", "xid8", "money" -> in.getLong();
      case "pg_lsn" -> new Lsn(in.getLong());
      case "date" -> BinaryTimes.date(in);
      case "time" -> BinaryTimes.time(in);
      case "timestamp", "timestamptz" -> BinaryTimes.timestamp(in);
      case "float4" -> (double) in.getFloat();
      case "float8" -> in.getDouble();
      case "oid",
          "xid",
          "regclass",
          "regtype",
          "regproc",
          "regprocedure",
          "regnamespace",
          "regrole",
          "regdictionary",
          "regconfig" ->
          in.getInt() & 0xFFFF_FFFFL;
      case "text", "varchar", "bpchar", "unknown", "citext", "refcursor" ->
          encoding.decode(rest(in));
      case "tsvector" -> SearchBytes.readVector(in);
      case "tsquery" -> SearchBytes.readQuery(in);
      case "name" -> StringText.name(encoding.decode(rest(in)));
      case "char" -> readChar(in);
      case "bytea" -> new Bytes(rest(in));
      case "inet", "cidr" -> readNetwork(type, in);
      case "uuid" -> new UUID(in.getLong(), in.getLong());
      case "numeric" -> readNumeric(in);
      case "vector" -> DenseVector.read(in);
      case "interval" -> BinaryTimes.interval(in);
      case "timetz" -> BinaryTimes.timeWithZone(in);
      case "bit", "varbit" -> readBits(in);
      case "point" -> Point.read(in);
      case "macaddr", "macaddr8" -> readMacAddress(type, in);
      case "xml" -> XmlText.validated(encoding.decode(rest(in)), false);
      case "hstore" -> HstoreFormats.readBinary(in, encoding);
      case "ltree", "lquery", "ltxtquery", "query_int" ->
          TextFormats.read(type, -1, readVersioned(in, encoding), SessionContext.FOR_TEXTS);
      case "cube" -> Cube.read(in);
      case "jsonb" -> JsonText.read(readVersioned(in, encoding));
      case "jsonpath" -> JsonPath.parse(readVersioned(in, encoding));
      default -> throw SqlError.unsupported("type " + type + " in binary format");
    };
  }

  private static Row readRow(SqlType type, ByteBuffer in, Encoding encoding) {
    List<TypeDetails.Field> fields = type.fields();
    if (in.getInt() != fields.size()) {
      throw malformed();
    }
    @Nullable Object[] values = new @Nullable Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      TypeDetails.Field field = fields.get(i);
      if (isOfOtherType(in.getInt(), field.type())) {
        throw malformed();
      }
      Object value = readPart(field.type(), in, encoding);
      values[i] = value == null ? null : FieldCoercion.get().applyModifier(field, value);
    }
    return Row.of(type, values);
  }

  /// The OID of a user-defined type may be that of a domain, or come from another server.
  private static boolean isOfOtherType(int oid, SqlType wanted) {
    return oid != wanted.oid() && Types.find(oid) != null;
  }

  /// Reads a length-prefixed element or field.
  static @Nullable Object readPart(SqlType type, ByteBuffer in, Encoding encoding) {
    int length = in.getInt();
    if (length > in.remaining()) {
      throw malformed();
    }
    if (length < 0) {
      return null;
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return read(type, bytes, encoding);
  }

  private static String readChar(ByteBuffer in) {
    int value = in.get() & 0xff;
    return value == 0 ? "" : String.valueOf((char) value);
  }

  private static String readVersioned(ByteBuffer in, Encoding encoding) {
    if (in.get() != VERSION) {
      throw malformed();
    }
    return encoding.decode(rest(in));
  }

  private static BitString readBits(ByteBuffer in) {
    int count = in.getInt();
    byte[] bytes = rest(in);
    if (count < 0 || Math.ceilDiv(count, Byte.SIZE) != bytes.length) {
      throw malformed();
    }
    ValueLimit.require(count);
    StringBuilder digits = new StringBuilder(count);
    for (int i = 0; i < count; i++) {
      digits.append((bytes[i / Byte.SIZE] & (0x80 >> (i % Byte.SIZE))) == 0 ? '0' : '1');
    }
    return new BitString(digits.toString());
  }

  /// `family | bits | whether cidr | length | address`.
  private static byte[] network(SqlType type, Network value) {
    byte[] address = value.addressBytes();
    return ByteBuffer.allocate(4 + address.length)
        .put(family(address))
        .put((byte) value.bits())
        .put((byte) (type.equals(Types.CIDR) ? 1 : 0))
        .put((byte) address.length)
        .put(address)
        .array();
  }

  private static byte family(byte[] address) {
    return switch (address.length * Byte.SIZE) {
      case Network.V4 -> 2;
      case Network.V6 -> 3;
      default -> throw malformed();
    };
  }

  /// A `macaddr8` may also be sent as six bytes.
  private static Bytes readMacAddress(SqlType type, ByteBuffer in) {
    Bytes address = new Bytes(rest(in));
    int length = address.array().length;
    if (length != type.length() && length != MacAddressText.SHORT_BYTES) {
      throw malformed();
    }
    return type.equals(Types.MACADDR8) ? MacAddressText.widened(address) : address;
  }

  private static Bytes readNetwork(SqlType type, ByteBuffer in) {
    byte[] head = new byte[4];
    in.get(head);
    byte[] address = rest(in);
    if (head[0] != family(address) || head[3] != address.length) {
      throw malformed();
    }
    Network value = Network.of(address, head[1] & 0xff);
    if (value.bits() > value.width()
        || (type.equals(Types.CIDR) && !value.equals(value.network()))) {
      throw malformed();
    }
    return value.carried();
  }

  private static byte[] rest(ByteBuffer in) {
    byte[] bytes = new byte[in.remaining()];
    in.get(bytes);
    return bytes;
  }

  /// The binary format of the text search types embeds their words, and supports only UTF-8.
  private static void requireUtf8(SqlType type, Encoding encoding) {
    if (!encoding.isUtf8() && (type.name().equals("tsvector") || type.name().equals("tsquery"))) {
      throw SqlError.unsupported("type " + type + " in binary format with encoding " + encoding);
    }
  }

  private static Numeric readNumeric(ByteBuffer in) {
    int count = in.getShort() & 0xFFFF;
    int weight = in.getShort();
    int sign = in.getShort() & 0xFFFF;
    int scale = in.getShort() & 0xFFFF;
    switch (sign) {
      case NAN -> {
        return Numeric.NAN;
      }
      case INFINITY -> {
        return Numeric.INFINITY;
      }
      case MINUS_INFINITY -> {
        return Numeric.MINUS_INFINITY;
      }
      case 0, NEGATIVE -> {
        // A number.
      }
      default -> throw malformed();
    }
    if (scale > SCALE_MAX) {
      throw malformed();
    }
    BigInteger digits = BigInteger.ZERO;
    for (int i = 0; i < count; i++) {
      int group = in.getShort();
      if (group < 0 || group >= 10_000) {
        throw malformed();
      }
      digits = digits.multiply(BASE).add(BigInteger.valueOf(group));
    }
    BigDecimal value = new BigDecimal(digits).scaleByPowerOfTen((weight + 1 - count) * DIGITS);
    value = value.setScale(scale, java.math.RoundingMode.DOWN);
    return Numeric.of(sign == NEGATIVE ? value.negate() : value);
  }

  private static SqlArray readArray(SqlType type, ByteBuffer in, Encoding encoding) {
    SqlType element = Types.elementOf(type);
    int dimensions = in.getInt();
    var _ = in.getInt();
    boolean ofOtherType = isOfOtherType(in.getInt(), element);
    if (dimensions < 0 || dimensions > SqlArray.DIMENSIONS_MAX || ofOtherType) {
      throw malformed();
    }
    int[] lengths = new int[dimensions];
    int[] bounds = new int[dimensions];
    long size = dimensions == 0 ? 0 : 1;
    for (int i = 0; i < dimensions; i++) {
      lengths[i] = in.getInt();
      bounds[i] = in.getInt();
      size *= lengths[i];
      boolean beyond = (long) bounds[i] + lengths[i] > Integer.MAX_VALUE;
      if (lengths[i] < 0 || size > in.remaining() || beyond) {
        throw malformed();
      }
    }
    ValueLimit.requireParts(size);
    @Nullable Object[] elements = new @Nullable Object[(int) size];
    for (int i = 0; i < elements.length; i++) {
      elements[i] = readPart(element, in, encoding);
    }
    return new SqlArray(element, lengths, bounds, elements);
  }
}
