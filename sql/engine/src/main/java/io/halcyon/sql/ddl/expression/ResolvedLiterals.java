package io.halcyon.sql.ddl.expression;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Records the typed constants to which the binder resolves string literals. An instance serves one
/// binding.
public final class ResolvedLiterals {
  private final Map<Literal, List<BoundExpression.Constant>> resolved = new HashMap<>();

  private record Literal(int offset, String text) {}

  public void add(String written, BoundExpression.Constant value) {
    resolved
        .computeIfAbsent(new Literal(value.at().offset(), written), _ -> new ArrayList<>())
        .add(value);
  }

  /// Returns all resolutions of a literal. As the left operand of `BETWEEN` or `IN`, it may resolve
  /// to several types.
  List<BoundExpression.Constant> all(Position at, String written) {
    return resolved.getOrDefault(new Literal(at.offset(), written), List.of());
  }

  /// Returns the type of a literal, or null unless it resolved to exactly one type.
  public @Nullable SqlType type(Position at, String written) {
    List<SqlType> types =
        all(at, written).stream().map(BoundExpression.Constant::type).distinct().toList();
    return types.size() == 1 ? types.getFirst() : null;
  }
}
