package io.halcyon.sql.catalog;

/// A catalog object, or a part of one, that {@link StoredText stored SQL} resolves to.
///
/// @param id the id of a {@link Descriptor}; 0 for what is built in, which only `pg_depend` shows
/// @param part see {@link Kind}; otherwise 0
public record Reference(Kind kind, int id, int part) {
  /// The names are stored.
  public enum Kind {
    /// A table, view or sequence that is read, written, or mentioned as a `regclass`.
    RELATION,
    /// A column of a relation; `part` is its `attnum`.
    COLUMN,
    /// An index of a table, mentioned as a `regclass`; `part` is its id.
    INDEX,
    /// A field of a composite type, or of a relation's row type; `part` is its `attnum`.
    FIELD,
    /// A type that is named; `part` is its OID, which may be that of an array or row type.
    TYPE,
    /// The type of a literal; `part` is as for {@link #TYPE}.
    LITERAL,
    FUNCTION,
    COLLATION,
    /// A {@link CustomObject}.
    CUSTOM_OBJECT,
    /// The primary key by which a query groups a table; `part` is the id of its index.
    PRIMARY_KEY,
    /// A type of an extension that is named; `part` is its OID.
    EXTENSION_TYPE,
    /// A predefined collation; `part` is its OID.
    PREDEFINED_COLLATION
  }

  public static Reference to(Kind kind, int id) {
    return new Reference(kind, id, 0);
  }

  /// Returns whether it refers to a column of a relation, directly or as a field of its rows.
  public boolean isColumn(int relation, int number) {
    return (kind == Kind.COLUMN || kind == Kind.FIELD) && id == relation && part == number;
  }
}
