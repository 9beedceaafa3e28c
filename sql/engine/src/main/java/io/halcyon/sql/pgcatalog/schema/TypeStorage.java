package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.pgcatalog.RecordedRows;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Map;
import java.util.Objects;

/// How PostgreSQL stores and converts a type: the columns of `pg_type` and `pg_attribute` by which
/// drivers choose codecs and `pg_dump` recognizes defaults. Stateless.
final class TypeStorage {
  private static final Map<String, String> FUNCTIONS =
      Map.of("typinput", "_in", "typoutput", "_out", "typreceive", "_recv", "typsend", "_send");

  private TypeStorage() {}

  /// Returns the recorded `pg_type` row of a type, or that of a built-in type with the same
  /// storage.
  private static SystemRow model(SqlType type) {
    SystemRow own = RecordedRows.find("pg_type", type.oid());
    if (own != null) {
      return own;
    }
    SqlType single = type.isArray() ? Types.elementOf(type) : type;
    SqlType alike =
        single.isRow() ? Types.RECORD : single.kind() == SqlType.Kind.ENUM ? Types.OID : Types.TEXT;
    if (single.isRanges()) {
      boolean wide = "d".equals(model(RangeType.of(single).subtype()).get("typalign"));
      RangeType builtIn = wide ? RangeType.INT8 : RangeType.INT4;
      alike = single.kind() == SqlType.Kind.RANGE ? builtIn.range() : builtIn.multirange();
    }
    return Objects.requireNonNull(
        RecordedRows.find("pg_type", type.isArray() ? alike.arrayOid() : alike.oid()));
  }

  static void ofType(SystemRows rows, SqlType type) {
    var _ = rows.copy(model(type)).set("oid", type.oid());
    if (type.kind() == SqlType.Kind.ENUM) {
      FUNCTIONS.forEach((column, suffix) -> rows.set(column, function("enum" + suffix)));
    } else if (Extension.has(type) && !type.isArray() && type.category() != 'S') {
      // The type's binary format differs from that of text.
      FUNCTIONS.keySet().forEach(column -> rows.set(column, 0));
    }
  }

  /// Changes the row of a base type into that of a domain over it.
  static void ofDomain(SystemRows rows) {
    var _ =
        rows.set("typinput", function("domain_in"))
            .set("typreceive", function("domain_recv"))
            .all(0, "typmodin", "typmodout", "typsubscript");
  }

  static void ofAttribute(SystemRows rows, SqlType type) {
    SystemRow model = model(type);
    var _ =
        rows.set("attbyval", model.get("typbyval"))
            .set("attalign", model.get("typalign"))
            .set("attstorage", model.get("typstorage"));
  }

  private static int function(String name) {
    return SupportFunctions.orCallable(name).getFirst().id();
  }
}
