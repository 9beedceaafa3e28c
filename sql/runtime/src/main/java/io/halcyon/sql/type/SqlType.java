package io.halcyon.sql.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A data type. Types are equal if they have the same OID.
///
/// @param oid for built-in types, PostgreSQL's OID
/// @param name as in `pg_type`: `int4`
/// @param displayName as in messages and in SQL, without a modifier: `integer`
/// @param length bytes in PostgreSQL's storage; -1 if it varies
/// @param category PostgreSQL's `typcategory`: `N` numbers, `S` strings, `A` arrays, ...
/// @param preferred whether it is preferred within its category when a call is ambiguous
/// @param elementOid the element type of an array; otherwise 0
/// @param arrayOid its array type; 0 if there is none
/// @param delimiter separates the elements in an array's text form
/// @param details the definition of a user-defined type, or the fields of a row
/// @param domain the domain that the values are declared as; null for the base type
/// @param collation the collation of its strings or elements; null to compare by code point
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
    @Nullable Domain domain,
    @Nullable Collation collation) {

  /// A type without a collation.
  public SqlType(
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
    this(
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
        domain,
        null);
  }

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

  /// Returns the in-memory representation of the values.
  public PhysicalType physicalType() {
    return switch (oid) {
      case Types.BOOL_OID -> PhysicalType.BOOLEAN;
      case Types.INT2_OID, Types.INT4_OID, Types.DATE_OID -> PhysicalType.INT;
      case Types.INT8_OID, Types.TIME_OID, Types.TIMESTAMP_OID, Types.TIMESTAMPTZ_OID ->
          PhysicalType.LONG;
      case Types.XID8_OID, Types.MONEY_OID -> PhysicalType.LONG;
      case Types.FLOAT4_OID, Types.FLOAT8_OID -> PhysicalType.DOUBLE;
      default ->
          Types.isOidLike(oid)
              ? PhysicalType.LONG
              : kind == Kind.ENUM ? PhysicalType.DOUBLE : PhysicalType.OBJECT;
    };
  }

  /// Returns whether this is an integer type. Integers of different sizes compare directly.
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

  /// Returns whether this is a composite type or `record`.
  public boolean isRow() {
    return isComposite() || equals(Types.RECORD);
  }

  /// Returns the fields of a row type; empty if they are unknown.
  public List<TypeDetails.Field> fields() {
    return details instanceof TypeDetails.Fields(var fields) ? fields : List.of();
  }

  /// Returns whether this is a `record` with named fields, like the row of a subquery and unlike
  /// `ROW(…)`.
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

  /// Returns whether its labels, fields or subtype, or those of its elements, may change in a later
  /// catalog version.
  public boolean isAlterable() {
    return (isArray() ? Types.elementOf(this) : this).kind() == Kind.ENUM || isContainer();
  }

  /// Returns whether it is a composite type, a user-defined range or multirange type, or an array
  /// of one.
  public boolean isContainer() {
    return details instanceof TypeDetails.Elements(SqlType element)
        ? element.isContainer()
        : isComposite() || details instanceof TypeDetails.Bounds;
  }

  /// Returns whether this is a container, and it or a member at any depth has a domain.
  public boolean hasDomainInside() {
    return isContainer() && Lists.any(withMembers(), each -> each.domain() != null);
  }

  /// Returns the types of the elements, fields or bounds of a type that is not built in.
  public List<SqlType> members() {
    return switch (details) {
      case TypeDetails.Elements(SqlType element) -> List.of(element);
      case TypeDetails.Fields(var fields) -> fields.stream().map(TypeDetails.Field::type).toList();
      case TypeDetails.Bounds bounds -> List.of(bounds.subtype());
      case TypeDetails.Labels _ -> List.of();
      case null -> List.of();
    };
  }

  /// Returns this type and its direct and indirect {@link #members}, each declared type once.
  public List<SqlType> withMembers() {
    if (details == null) {
      return List.of(this);
    }
    List<SqlType> found = new ArrayList<>(List.of(this));
    Set<Integer> seen = new HashSet<>(Set.of(declaredOid()));
    for (int i = 0; i < found.size(); i++) {
      for (SqlType member : found.get(i).members()) {
        if (seen.add(member.declaredOid())) {
          found.add(member);
        }
      }
    }
    return found;
  }

  /// Returns the values of an enum.
  public TypeDetails.Labels labels() {
    if (details instanceof TypeDetails.Labels labels) {
      return labels;
    }
    throw new IllegalStateException(name + " is no enum");
  }

  /// Returns this type with the given fields.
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
        domain,
        collation);
  }

  /// Returns this type declared as a domain; with null, the base type.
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
        as,
        collation);
  }

  /// Returns this type with another collation; itself if it can have none.
  public SqlType collated(@Nullable Collation by) {
    if (Objects.equals(by, collation) || !(collatable || equals(Types.UNKNOWN))) {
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
        domain,
        by);
  }

  /// Returns it as the type of a column, whose collation is implicit.
  public SqlType implicitlyCollated() {
    return collation == null ? this : collated(collation.withExplicit(false));
  }

  /// Returns the OID of its collation; 0 if it can have none.
  public int collationOid() {
    if (collation != null) {
      return collation.oid();
    }
    if (!collatable) {
      return 0;
    }
    return equals(Types.NAME) || elementOid == Types.NAME.oid()
        ? Collation.C.oid()
        : Collation.DEFAULT_OID;
  }

  public boolean hasLinguisticOrder() {
    return collation != null && collation.linguistic();
  }

  /// Returns whether its collation makes different texts equal.
  public boolean isNondeterministic() {
    return collation != null && !collation.deterministic();
  }

  /// Returns whether a different ICU version produced the stored keys of this type.
  public boolean hasOutdatedKeys() {
    return collation != null && collation.outdated();
  }

  /// @param remedy the hint of the error
  /// @throws SqlError 55000 if it {@link #hasOutdatedKeys}
  public void requireCurrentKeys(String remedy) {
    if (collation != null && collation.outdated()) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "keys for locale \"%s\" were ordered by ICU %s, but this server has ICU %s"
                  .formatted(collation.locale(), collation.version(), Collation.ICU_VERSION))
          .withHint(remedy);
    }
  }

  /// Returns whether its collation orders texts as that of another type does.
  public boolean collatesLike(SqlType other) {
    return Collation.sameOrder(collation, other.collation);
  }

  /// Returns whether it also converts case and classifies characters as another type does, so that
  /// index expressions have the same values.
  public boolean hasLocaleOf(SqlType other) {
    return collatesLike(other)
        && Collation.isAsciiOnly(collation) == Collation.isAsciiOnly(other.collation);
  }

  /// Returns whether its collation makes the same texts equal as that of another type does.
  public boolean equatesLike(SqlType other) {
    return (!isNondeterministic() && !other.isNondeterministic()) || collatesLike(other);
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
