package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What one stored text resolves to in one catalog version.
///
/// @param occurrences in the order of binding; only those before the error, if there is one
/// @param literals its string literals
/// @param systemRelations the names of the system tables and views that it reads
/// @param expressions the nodes of its bound form, including those of the views that it reads
/// @param error null if it binds
public record BoundText(
    StoredText text,
    List<Occurrence> occurrences,
    List<Literal> literals,
    Set<String> systemRelations,
    List<BoundExpression> expressions,
    @Nullable SqlError error) {
  /// A reference, and the syntax that makes it.
  ///
  /// @param offset that of the name's node in the text. For a column it may be that of a `*` or of
  ///   a join with `USING`, for a field that of the indirection, and for an operator or a cast that
  ///   of the operation.
  public record Occurrence(Reference reference, int offset) {
    /// The offset of a reference that the text makes by id.
    public static final int BY_ID = -1;
  }

  /// A string literal, and the constant that it is parsed as.
  public record Literal(String written, BoundExpression.Constant meant) {}

  /// Returns its distinct references.
  public List<Reference> references() {
    return occurrences.stream().map(Occurrence::reference).distinct().toList();
  }

  /// Returns whether it has an expression of some kind.
  public boolean has(Predicate<BoundExpression> kind) {
    return Lists.any(expressions, kind);
  }
}
