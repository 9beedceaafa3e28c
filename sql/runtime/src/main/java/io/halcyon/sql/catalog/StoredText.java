package io.halcyon.sql.catalog;

import io.halcyon.sql.lexer.IdName;

/// One SQL text that the catalog stores. {@link StoredTexts} lists them.
///
/// @param owner the relation, domain or function whose descriptor has the text
public record StoredText(Descriptor owner, Slot slot, String sql) {
  /// What a text defines. The names are stored.
  public enum Kind {
    /// The query of a view or materialized view.
    QUERY,
    /// A column's default or generation expression, by column id.
    COLUMN_DEFAULT,
    /// By constraint id.
    CHECK,
    /// By index id and position among the parts.
    INDEX_EXPRESSION,
    /// By index id.
    INDEX_PREDICATE,
    /// By position among the parts.
    PARTITION_KEY,
    /// By trigger id.
    TRIGGER_CONDITION,
    /// By policy id.
    POLICY_USING,
    /// By policy id.
    POLICY_CHECK,
    /// A table's row filter, by publication id.
    ROW_FILTER,
    DOMAIN_DEFAULT,
    /// By constraint id.
    DOMAIN_CHECK,
    /// By position among the parameters.
    PARAMETER_DEFAULT,
    /// The statements of a {@linkplain FunctionDescriptor#bound bound} body.
    ROUTINE_BODY;

    public boolean isPolicy() {
      return this == POLICY_USING || this == POLICY_CHECK;
    }

    public boolean hasStatements() {
      return this == QUERY || this == ROUTINE_BODY;
    }

    public boolean isIndex() {
      return this == INDEX_EXPRESSION || this == INDEX_PREDICATE;
    }
  }

  /// Identifies a text within its owner, also after it has been rewritten.
  ///
  /// @param id see {@link Kind}; otherwise 0
  /// @param position see {@link Kind}; otherwise 0
  public record Slot(Kind kind, int id, int position) {
    public static Slot of(Kind kind, int id) {
      return new Slot(kind, id, 0);
    }
  }

  public Kind kind() {
    return slot.kind();
  }

  /// Returns whether it has objects by id. Otherwise it names no user's object, or has the form of
  /// release 0.4.0 (docs/internals/stored-sql.md#earlier-releases).
  public boolean hasIds() {
    return !IdName.in(sql).isEmpty();
  }

  /// Returns whether another text is this one, perhaps in another catalog version.
  public boolean isSameAs(StoredText other) {
    return owner.id() == other.owner.id() && slot.equals(other.slot);
  }
}
