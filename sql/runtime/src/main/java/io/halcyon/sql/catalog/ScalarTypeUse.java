package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Detects the scalar types that need cluster version 17: `point`, `money`, `macaddr`, `macaddr8`
/// and `xml`, and bit strings in keys. Stateless.
public final class ScalarTypeUse {
  private static final Set<Integer> OIDS =
      Stream.of(Types.POINT, Types.MONEY, Types.MACADDR, Types.MACADDR8, Types.XML)
          .flatMap(type -> Stream.of(type.oid(), type.arrayOid()))
          .collect(Collectors.toUnmodifiableSet());

  private static final String NAME = "(?:pg_catalog\\.)?(?:point|money|macaddr8?|xml)";

  /// Matches a string or a quoted name (to skip it), or else a cast, a typed literal or a call.
  private static final Pattern USE =
      Pattern.compile(
          "'[^']*+'|\"[^\"]*+\"|( AS %s(?:\\[])*+\\)|(?<![\\w.$])%s(?: '|\\(|_is_well_formed\\w*+\\())"
              .formatted(NAME, NAME));

  private ScalarTypeUse() {}

  /// Returns whether an object stores or computes such values. Earlier releases accepted these
  /// types in the signatures of functions and in views, which therefore do not count.
  static boolean in(Descriptor object) {
    if (object instanceof ViewDescriptor || object instanceof FunctionDescriptor) {
      return false;
    }
    return Dependencies.types(object).anyMatch(OIDS::contains)
        || (object instanceof TableDescriptor table
            && (Lists.any(table.indexes(), index -> hasNewKey(table, index))
                || Lists.any(table.columns(), column -> in(column.defaultText()))
                || Lists.any(table.checks(), check -> in(check.condition()))));
  }

  private static boolean hasNewKey(TableDescriptor table, IndexDescriptor index) {
    return Lists.any(index.texts(), text -> in(text))
        || Lists.any(
            index.parts(),
            part -> {
              int oid = part.column() == 0 ? part.type() : table.columnById(part.column()).type();
              return OIDS.contains(oid) || isBits(oid);
            });
  }

  private static boolean isBits(int oid) {
    return Lists.any(
        List.of(Types.BIT, Types.VARBIT), type -> type.oid() == oid || type.arrayOid() == oid);
  }

  private static boolean in(@Nullable String text) {
    return text != null && USE.matcher(text).results().anyMatch(found -> found.group(1) != null);
  }

  /// Returns whether every node can evaluate an expression, as far as these types go: it has none
  /// of them, or reads a column of one, which exists only once all nodes are upgraded.
  public static boolean isKnownToAllNodes(BoundExpression expression) {
    return !uses(expression) || readsColumn(expression);
  }

  private static boolean uses(BoundExpression expression) {
    return OIDS.contains(expression.type().oid())
        || (expression instanceof BoundExpression.Call call
            && call.function().name().startsWith("xml"))
        || BoundTrees.anyChild(expression, ScalarTypeUse::uses);
  }

  private static boolean readsColumn(BoundExpression expression) {
    return expression instanceof BoundExpression.Column
        ? uses(expression)
        : BoundTrees.anyChild(expression, ScalarTypeUse::readsColumn);
  }
}
