package io.halcyon.sql.bytes;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes the values of composite types: `field number | length | bytes` for each field that is
/// not NULL, in ascending order. A reader skips the fields that its type has dropped, and takes
/// those that the value lacks for NULL, so adding or dropping a field changes no stored value.
/// Stateless.
final class CompositeCodec {
  private CompositeCodec() {}

  static void write(SqlType type, Row row, ByteSink out) {
    List<TypeDetails.Field> fields = type.fields();
    ByteSink bytes = new ByteSink();
    for (int i = 0; i < row.values().length; i++) {
      Object value = row.values()[i];
      if (value == null) {
        continue;
      }
      // A variable or a parameter may have got its value before the type was altered.
      if (i >= fields.size() || !fits(row.types().get(i), fields.get(i).type())) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "field %d of a row does not match type %s".formatted(i + 1, type));
      }
      TypeDetails.Field field = fields.get(i);
      if (field.number() == 0) {
        throw SqlError.unsupported("storing values of type " + type);
      }
      bytes.reset();
      ValueCodec.writeAny(field.type(), value, bytes);
      out.unsigned(field.number());
      out.unsigned(bytes.length());
      out.append(bytes);
    }
  }

  private static boolean fits(SqlType given, SqlType wanted) {
    return Casts.isBinaryCoercible(given, wanted)
        || (given.equals(Types.UNKNOWN) && wanted.category() == 'S')
        || (given.isRow() && wanted.isRow());
  }

  static Row read(SqlType type, ByteSource in) {
    List<TypeDetails.Field> fields = type.fields();
    @Nullable Object[] values = new @Nullable Object[fields.size()];
    int at = 0;
    while (in.remaining() > 0) {
      long number = in.unsigned();
      ByteSource bytes = in.slice((int) in.unsigned());
      while (at < values.length && fields.get(at).number() < number) {
        at++;
      }
      if (at < values.length && fields.get(at).number() == number) {
        values[at] = ValueCodec.readAny(fields.get(at).type(), bytes);
      }
    }
    return Row.of(type, values);
  }
}
