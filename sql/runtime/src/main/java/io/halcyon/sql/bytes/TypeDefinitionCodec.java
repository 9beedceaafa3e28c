package io.halcyon.sql.bytes;

import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// What a shard needs to decode and compare the values of a user-defined type: `kind | OID | array
/// OID | …`, without names and domains. Stateless.
final class TypeDefinitionCodec {
  /// Above the nesting that a column's type may have.
  private static final int DEPTH_MAX = 100;

  private static final int ENUM = 1;
  private static final int ARRAY = 2;
  private static final int COMPOSITE = 3;
  private static final int RANGES = 4;

  private TypeDefinitionCodec() {}

  static void write(SqlType type, ByteSink out) {
    switch (Objects.requireNonNull(type.details())) {
      case TypeDetails.Labels(var labels) -> {
        head(ENUM, type, out);
        out.unsigned(labels.size());
        for (TypeDetails.Label label : labels) {
          byte[] text = label.text().getBytes(StandardCharsets.UTF_8);
          out.unsigned(text.length);
          out.bytes(text);
          out.fixed64(Double.doubleToRawLongBits(label.place()));
        }
      }
      case TypeDetails.Elements(SqlType element) -> {
        head(ARRAY, type, out);
        TypeCodec.write(element, out);
      }
      case TypeDetails.Fields(var fields) -> {
        head(COMPOSITE, type, out);
        out.unsigned(fields.size());
        for (TypeDetails.Field field : fields) {
          out.unsigned(field.number());
          out.signed(field.modifier());
          TypeCodec.write(field.type(), out);
        }
      }
      case TypeDetails.Bounds bounds -> {
        head(RANGES, type, out);
        out.unsigned(bounds.range());
        TypeCodec.write(bounds.subtype(), out);
      }
    }
  }

  private static void head(int kind, SqlType type, ByteSink out) {
    out.octet(kind);
    out.unsigned(type.oid());
    out.unsigned(type.arrayOid());
  }

  static SqlType read(ByteSource in, int depth) {
    if (depth > DEPTH_MAX) {
      throw ValueCodec.corrupted("type");
    }
    int kind = in.octet();
    int oid = (int) in.unsigned();
    int arrayOid = (int) in.unsigned();
    return switch (kind) {
      case ENUM -> Types.enumOf(oid, "", arrayOid, labels(in));
      case ARRAY -> Types.listOf(TypeCodec.read(in, depth + 1));
      case COMPOSITE -> Types.compositeOf(oid, "", arrayOid, fields(in, depth));
      case RANGES -> {
        int range = (int) in.unsigned();
        RangeType type =
            RangeType.of(new TypeDetails.Bounds(TypeCodec.read(in, depth + 1), range, "", ""));
        yield oid == range ? type.range() : type.multirange();
      }
      default -> throw ValueCodec.corrupted("type");
    };
  }

  private static TypeDetails.Labels labels(ByteSource in) {
    List<TypeDetails.Label> labels = new ArrayList<>();
    for (long left = in.unsigned(); left > 0; left--) {
      String text = in.slice((int) in.unsigned()).utf8();
      labels.add(new TypeDetails.Label(0, text, Double.longBitsToDouble(in.fixed64())));
    }
    return new TypeDetails.Labels(labels);
  }

  private static List<TypeDetails.Field> fields(ByteSource in, int depth) {
    List<TypeDetails.Field> fields = new ArrayList<>();
    for (long left = in.unsigned(); left > 0; left--) {
      int number = (int) in.unsigned();
      int modifier = (int) in.signed();
      fields.add(new TypeDetails.Field("", TypeCodec.read(in, depth + 1), modifier, number));
    }
    return fields;
  }
}
