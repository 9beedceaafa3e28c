package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.jsonpath.JsonPath;
import io.halcyon.sql.search.QueryReader;
import io.halcyon.sql.text.scalar.BitText;
import io.halcyon.sql.text.scalar.BooleanText;
import io.halcyon.sql.text.scalar.BytesText;
import io.halcyon.sql.text.scalar.CubeText;
import io.halcyon.sql.text.scalar.DenseVectorText;
import io.halcyon.sql.text.scalar.FloatText;
import io.halcyon.sql.text.scalar.IntegerText;
import io.halcyon.sql.text.scalar.JsonText;
import io.halcyon.sql.text.scalar.LabelPathText;
import io.halcyon.sql.text.scalar.MacAddressText;
import io.halcyon.sql.text.scalar.MoneyText;
import io.halcyon.sql.text.scalar.NetworkText;
import io.halcyon.sql.text.scalar.NumericText;
import io.halcyon.sql.text.scalar.PointText;
import io.halcyon.sql.text.scalar.QueryText;
import io.halcyon.sql.text.scalar.StringText;
import io.halcyon.sql.text.scalar.UuidText;
import io.halcyon.sql.text.scalar.XmlText;
import io.halcyon.sql.type.SqlType;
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
import io.halcyon.sql.value.Point;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SearchText;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Tid;
import io.halcyon.sql.value.TimeWithZone;
import io.halcyon.sql.value.TsQuery;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads and writes the text of values of any type: PostgreSQL's input and output functions.
public final class TextFormats {
  private TextFormats() {}

  /// Parses the text of a value.
  ///
  /// @param modifier of the type; only intervals use it, and other types are coerced later
  /// @throws SqlError if the text is invalid (22P02, 22003, 22007, 22008, ...)
  public static Object read(SqlType type, int modifier, String text, SessionContext session) {
    if (type.isArray() && !Types.isVector(type)) {
      return ArrayText.read(Types.elementOf(type), modifier, text, session);
    }
    if (type.kind() == SqlType.Kind.ENUM) {
      return place(type, text);
    }
    if (type.isRanges()) {
      return RangeText.read(type, text, session);
    }
    if (type.isComposite()) {
      return RowText.read(type, text, session);
    }
    return switch (type.name()) {
      case "bool" -> BooleanText.read(text);
      case "int2" -> (int) IntegerText.read(text, Short.MIN_VALUE, Short.MAX_VALUE, "smallint");
      case "int4" -> (int) IntegerText.read(text, Integer.MIN_VALUE, Integer.MAX_VALUE, "integer");
      case "int8" -> IntegerText.read(text, Long.MIN_VALUE, Long.MAX_VALUE, "bigint");
      case "oid",
          "regproc",
          "regprocedure",
          "regoper",
          "regoperator",
          "regclass",
          "regtype",
          "regnamespace",
          "regrole",
          "regdictionary",
          "regconfig" ->
          ObjectNames.read(type, text, session);

      case "xid" -> IntegerText.readOid(text);
      case "xid8" -> IntegerText.read(text, 0, Long.MAX_VALUE, "xid8");
      case "int2vector" -> vector(Types.INT2, text, session);
      case "oidvector" -> vector(Types.OID, text, session);
      case "float4" -> (double) FloatText.readReal(text);
      case "float8" -> FloatText.readDouble(text);
      case "numeric" -> NumericText.read(text);
      case "vector" -> DenseVectorText.read(text);
      case "text", "varchar", "bpchar", "unknown", "citext", "refcursor", "cstring" -> text;
      case "tsvector" -> SearchText.readVector(text);
      case "tsquery" -> QueryReader.read(text, null);
      case "name" -> StringText.name(text);
      case "char" -> StringText.singleByte(text);
      case "aclitem" -> AclItem.read(text, session).toString();
      case "bytea" -> BytesText.read(text);
      case "uuid" -> UuidText.read(text);
      case "inet", "cidr" -> NetworkText.read(type, text);
      case "bit", "varbit" -> BitText.read(text);
      case "point" -> PointText.read(text);
      case "money" -> MoneyText.read(text, session.services().settings().find(MoneyText.SETTING));
      case "macaddr" -> MacAddressText.readShort(text);
      case "macaddr8" -> MacAddressText.readLong(text);
      case "xml" ->
          XmlText.validated(
              text, XmlText.wantsDocument(session.services().settings().find(XmlText.SETTING)));
      case "json" -> JsonText.validated(text);
      case "hstore" -> HstoreFormats.read(text);
      case "ltree" -> LabelPathText.readPath(text);
      case "lquery", "ltxtquery", "query_int" -> QueryText.read(type, text);
      case "cube" -> CubeText.read(text);
      case "jsonb" -> JsonText.read(text);
      case "jsonpath" -> JsonPath.parse(text);
      case "tid" -> Tid.parse(text);
      case "pg_lsn" -> Lsn.parse(text);
      default -> readTime(type, modifier, text, session);
    };
  }

  private static Double place(SqlType type, String text) {
    Double place = type.labels().place(text);
    if (place == null) {
      throw new SqlError(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "invalid input value for enum %s: \"%s\"".formatted(type.displayName(), text));
    }
    return place;
  }

  /// Parses `1 2 3` as an array with lower bound 0.
  private static SqlArray vector(SqlType elementType, String text, SessionContext session) {
    if (text.isBlank()) {
      return SqlArray.empty(elementType);
    }
    String[] parts = text.strip().split("\\s+");
    @Nullable Object[] elements = new @Nullable Object[parts.length];
    for (int i = 0; i < parts.length; i++) {
      elements[i] = read(elementType, -1, parts[i], session);
    }
    return new SqlArray(elementType, new int[] {parts.length}, new int[] {0}, elements);
  }

  private static Object readTime(SqlType type, int modifier, String text, SessionContext session) {
    return switch (type.name()) {
      case "date" -> DateTimeInput.date(text, session);
      case "time" -> DateTimeInput.time(text, session);
      case "timetz" -> DateTimeInput.timeWithZone(text, session);
      case "timestamp" -> DateTimeInput.timestamp(text, session);
      case "timestamptz" -> DateTimeInput.timestampWithZone(text, session);
      case "interval" -> IntervalInput.read(text, modifier, IntervalStyle.of(session));
      case "record" ->
          throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "input of anonymous composite types is not implemented");
      default -> {
        if (type.kind() == SqlType.Kind.PSEUDO) {
          throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "cannot accept a value of type " + type.name());
        }
        throw SqlError.unsupported("type " + type);
      }
    };
  }

  /// Returns the text of a value.
  public static String write(SqlType type, Object value, SessionContext session) {
    return switch (value) {
      case Boolean bool -> bool ? "t" : "f";
      case Integer number ->
          type.oid() == Types.DATE_OID ? StyledDateTimes.date(number, session) : number.toString();
      case Long number -> writeLong(type, number, session);
      case Double place when type.kind() == SqlType.Kind.ENUM -> type.labels().text(place);
      case Double number ->
          type.oid() == Types.FLOAT4_OID
              ? FloatText.writeReal(number.floatValue(), session.extraFloatDigits())
              : FloatText.writeDouble(number, session.extraFloatDigits());
      case String text when type.equals(Types.XML) -> XmlText.write(text);
      case String text -> type.equals(Types.CHAR) ? StringText.writeSingleByte(text) : text;
      case Numeric numeric -> numeric.toString();
      case Bytes bytes when Types.isNetwork(type) ->
          NetworkText.write(Network.of(bytes), type.equals(Types.CIDR));
      case Bytes bytes when Types.isMacAddress(type) -> MacAddressText.write(bytes);
      case Bytes bytes ->
          BytesText.write(bytes, session.services().settings().find(BytesText.SETTING));
      case UUID uuid -> uuid.toString();
      case DenseVector vector -> DenseVectorText.write(vector);
      case BitString bits -> bits.digits();
      case Point point -> PointText.write(point, session.extraFloatDigits());
      case Json.Members pairs when type.equals(Types.HSTORE) -> HstoreFormats.write(pairs);
      case Cube cube -> CubeText.write(cube, session.extraFloatDigits());
      case Json json -> JsonText.write(json);
      case Interval interval -> IntervalOutput.write(interval, IntervalStyle.of(session));
      case TimeWithZone time -> DateTimeOutput.timeWithZone(time);
      case SqlArray vector when Types.isVector(type) -> vector(type, vector);
      case SqlArray array -> ArrayText.write(array, session);
      case TsQuery query -> SearchText.write(query);
      case Ranges ranges -> RangeText.write(type, ranges, session);
      case Row row -> RowText.write(row, session);
      default -> value.toString();
    };
  }

  /// Like {@link #write}, but dates and timestamps and their arrays and ranges have the style
  /// `ISO`. For text that a program parses: the other styles are ambiguous.
  public static String writeIso(SqlType type, Object value, SessionContext session) {
    SqlType single = type.isArray() ? Types.elementOf(type) : type;
    boolean styled =
        (single.category() == 'D' || single.isRanges())
            && session.services().settings().dateStyle() != DateStyle.ISO;
    return write(type, value, styled ? session.with(SessionServices.NONE) : session);
  }

  /// `array_agg` of vectors has their type, but two dimensions, which their text cannot show.
  private static String vector(SqlType type, SqlArray vector) {
    if (vector.dimensions() > 1) {
      throw new SqlError(SqlState.DATATYPE_MISMATCH, "array is not a valid " + type);
    }
    return vector.list().stream().map(String::valueOf).collect(Collectors.joining(" "));
  }

  /// Returns the text of an interval.
  public static String writeInterval(Interval interval) {
    return IntervalOutput.write(interval, IntervalStyle.POSTGRES);
  }

  private static String writeLong(SqlType type, long value, SessionContext session) {
    return switch (type.oid()) {
      case Types.MONEY_OID ->
          MoneyText.write(value, session.services().settings().find(MoneyText.SETTING));
      case Types.TIME_OID -> DateTimeOutput.time(value);
      case Types.TIMESTAMP_OID -> StyledDateTimes.timestamp(value, session);
      case Types.TIMESTAMPTZ_OID -> StyledDateTimes.timestampWithZone(value, session);
      default -> ObjectNames.write(type, value, session);
    };
  }
}
