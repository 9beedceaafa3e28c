package io.halcyon.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A data type. Two are the same if they have the same OID.
///
/// @param oid PostgreSQL's OID for what is built in
/// @param name as in `pg_type`: `int4`
/// @param displayName as in messages and in SQL, without a modifier: `integer`
/// @param length bytes in PostgreSQL's storage; -1 if it varies
/// @param category PostgreSQL's `typcategory`: `N` numbers, `S` strings, `A` arrays, ...
/// @param preferred whether it is preferred among its category where a call is ambiguous
/// @param elementOid of an array the type of its elements, else 0
/// @param arrayOid the type of arrays of it; 0 if there is none
/// @param delimiter between the elements of an array's text
/// @param details what is known of a type that is not built in, or of a row's fields
/// @param domain what values of this type are declared to be of; null for the type itself
public record SqlType(
    int oid,
    String name,
    String displayName,
    int length,
    Kind kind,
    char category,
    boolean preferred,
    int elementOid,
    int arrayOid,
    boolean collatable,
    char delimiter,
    @Nullable TypeDetails details,
    @Nullable Domain domain) {
  /// PostgreSQL's `typtype`.
  public enum Kind {
    BASE,
    COMPOSITE,
    DOMAIN,
    ENUM,
    PSEUDO,
    RANGE,
    MULTIRANGE
  }

  /// Returns whether this is an array. `record[]` is one, though its category is that of the
  /// pseudo-types.
  public boolean isArray() {
    return elementOid != 0 && length == -1;
  }

  /// Returns how values are held.
  public Carrier carrier() {
    return switch (oid) {
      case Types.BOOL_OID -> Carrier.BOOLEAN;
      case Types.INT2_OID, Types.INT4_OID, Types.DATE_OID -> Carrier.INT;
      case Types.INT8_OID, Types.TIME_OID, Types.TIMESTAMP_OID, Types.TIMESTAMPTZ_OID ->
          Carrier.LONG;
      case Types.FLOAT4_OID, Types.FLOAT8_OID -> Carrier.DOUBLE;
      default ->
          Types.isOidLike(oid) ? Carrier.LONG : kind == Kind.ENUM ? Carrier.DOUBLE : Carrier.OBJECT;
    };
  }

  /// Returns whether this is one of the integers, whose values compare as such whatever their size.
  public boolean isInteger() {
    return oid == Types.INT2_OID || oid == Types.INT4_OID || oid == Types.INT8_OID;
  }

  /// Returns whether it is a range or a multirange.
  public boolean isRanges() {
    return kind == Kind.RANGE || kind == Kind.MULTIRANGE;
  }

  /// Returns whether its values are rows of fields that the catalog knows.
  public boolean isComposite() {
    return kind == Kind.COMPOSITE && details != null;
  }

  /// Returns whether its values are rows, of whatever fields.
  public boolean isRow() {
    return isComposite() || equals(Types.RECORD);
  }

  /// Returns what is known of the fields of its rows; none if nothing is.
  public List<TypeDetails.Field> fields() {
    return details instanceof TypeDetails.Fields(var fields) ? fields : List.of();
  }

  /// Returns whether this is a `record` whose fields have names of their own, as the row of a
  /// subquery has, and `ROW(…)` has not.
  public boolean isLabelledRecord() {
    return equals(Types.RECORD) && !fields().isEmpty() && !fields().getFirst().name().equals("f1");
  }

  /// Returns whether its fields have the names and types of those of another.
  public boolean hasFieldsOf(SqlType other) {
    return bareFields().equals(other.bareFields());
  }

  private List<TypeDetails.Field> bareFields() {
    return fields().stream().map(each -> new TypeDetails.Field(each.name(), each.type())).toList();
  }

  /// Returns whether its labels or fields, or those of its elements, may be others in a later
  /// catalog.
  public boolean isAlterable() {
    SqlType single = isArray() ? Types.elementOf(this) : this;
    return single.kind() == Kind.ENUM || single.isComposite();
  }

  /// Returns the values of an enum.
  public TypeDetails.Labels labels() {
    if (details instanceof TypeDetails.Labels labels) {
      return labels;
    }
    throw new IllegalStateException(name + " is no enum");
  }

  /// Returns this type with what is known of the fields of its rows.
  public SqlType withFields(List<TypeDetails.Field> fields) {
    return new SqlType(
        oid,
        name,
        displayName,
        length,
        kind,
        category,
        preferred,
        elementOid,
        arrayOid,
        collatable,
        delimiter,
        new TypeDetails.Fields(fields),
        domain);
  }

  /// Returns this type as a domain over it; null for the type itself.
  public SqlType declaredAs(@Nullable Domain as) {
    if (as == null && domain == null) {
      return this;
    }
    return new SqlType(
        oid,
        name,
        displayName,
        length,
        kind,
        category,
        preferred,
        elementOid,
        arrayOid,
        collatable,
        delimiter,
        details,
        as);
  }

  /// Returns the OID of the domain that this is declared as, or else of the type.
  public int declaredOid() {
    return domain == null ? oid : domain.oid();
  }

  public boolean is(SqlType other) {
    return oid == other.oid;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SqlType type && type.oid == oid;
  }

  @Override
  public int hashCode() {
    return oid;
  }

  @Override
  public String toString() {
    return displayName;
  }
}
