package io.halcyon.sql.bytes;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Types as routers send them to shards. A built-in type is its OID, or with a linguistic collation
/// `0 | OID | flags | locale | version`. Any other is `0 | 0 | definition`; see {@link
/// TypeDefinitionCodec}. Stateless.
public final class TypeCodec {
  private static final int ICU = 1;
  private static final int DETERMINISTIC = 2;

  private TypeCodec() {}

  public static void write(SqlType type, ByteSink out) {
    if (type.details() != null) {
      out.unsigned(0);
      out.unsigned(0);
      TypeDefinitionCodec.write(type, out);
      return;
    }
    Collation collation = type.collation();
    if (collation == null || collation.version() == null) {
      out.unsigned(type.oid());
      return;
    }
    out.unsigned(0);
    out.unsigned(type.oid());
    out.octet(
        (collation.provider() == Collation.Provider.ICU ? ICU : 0)
            | (collation.deterministic() ? DETERMINISTIC : 0));
    for (String text : List.of(collation.locale(), collation.version())) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      out.unsigned(bytes.length);
      out.bytes(bytes);
    }
  }

  /// Writes the type of an expression, which this process would evaluate with its own ICU.
  public static void writeEvaluated(SqlType type, ByteSink out) {
    write(type.collation() == null ? type : type.collated(type.collation().refreshed()), out);
  }

  public static SqlType read(ByteSource in) {
    return read(in, 0);
  }

  /// @param depth the number of enclosing types
  static SqlType read(ByteSource in, int depth) {
    long oid = in.unsigned();
    int builtIn = (int) (oid == 0 ? in.unsigned() : oid);
    if (builtIn == 0) {
      return TypeDefinitionCodec.read(in, depth);
    }
    SqlType type = Types.find(builtIn);
    if (type == null) {
      throw ValueCodec.corrupted("type");
    }
    if (oid != 0) {
      return type;
    }
    int flags = in.octet();
    String locale = in.slice((int) in.unsigned()).utf8();
    String version = in.slice((int) in.unsigned()).utf8();
    return type.collated(
        new Collation(
            Collation.DEFAULT_OID,
            (flags & ICU) == 0 ? Collation.Provider.LIBC : Collation.Provider.ICU,
            locale,
            (flags & DETERMINISTIC) != 0,
            version,
            false));
  }

  /// @throws SqlError 55000 if the sender might collate text differently from this process
  public static SqlType readEvaluated(ByteSource in) {
    SqlType type = read(in);
    if (type.hasOutdatedKeys()) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "the router and a node have different releases of ICU: finish the upgrade");
    }
    return type;
  }
}
