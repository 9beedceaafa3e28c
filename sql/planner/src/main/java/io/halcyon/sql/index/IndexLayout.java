package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.value.VectorDistance;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An index, with its expressions bound to the table's columns.
///
/// @param expressions the index parts that are expressions
/// @param predicate the predicate of a partial index; null otherwise
public record IndexLayout(
    EntryLayout entries, List<BoundExpression> expressions, @Nullable BoundExpression predicate) {
  public IndexDescriptor index() {
    return entries.index();
  }

  /// Returns its expressions and its predicate.
  public List<BoundExpression> computed() {
    return Stream.concat(expressions.stream(), Stream.ofNullable(predicate)).toList();
  }

  /// Returns the layout that finds the entries of stored rows. A domain may since have come to
  /// reject a value in a key, which must not keep the row from being deleted.
  public IndexLayout withoutDomainChecks() {
    return Lists.any(computed(), each -> BoundTrees.has(each, BoundExpression.DomainValue.class))
        ? new IndexLayout(
            entries,
            Lists.map(expressions, IndexLayout::unchecked),
            predicate == null ? null : unchecked(predicate))
        : this;
  }

  private static BoundExpression unchecked(BoundExpression expression) {
    BoundExpression node = BoundTrees.replaceChildren(expression, IndexLayout::unchecked);
    return node
            instanceof BoundExpression.DomainValue(var at, var type, int modifier, var operand, _)
        ? new BoundExpression.Relabel(at, type, modifier, operand)
        : node;
  }

  /// Returns all index parts as expressions, including plain columns.
  public List<BoundExpression> subjects() {
    Iterator<BoundExpression> computed = expressions.iterator();
    TableDescriptor table = entries.table();
    List<BoundExpression> all = new ArrayList<>();
    for (IndexDescriptor.Part part : index().parts()) {
      ColumnDescriptor column = part.column() == 0 ? null : table.columnById(part.column());
      all.add(
          column == null
              ? computed.next()
              : new BoundExpression.Column(
                  new Position(0),
                  column.sqlType(),
                  column.modifier(),
                  0,
                  table.ordinal(column.id()),
                  "",
                  ""));
    }
    return all;
  }

  /// Returns the comparisons that bound the keys of this index.
  public IndexMatch match(List<Comparison> comparisons) {
    return IndexMatch.of(entries, Lists.map(expressions, Comparison::subject), comparisons);
  }

  /// Returns whether the index contains all rows that satisfy the predicates. Only a partial index
  /// may lack some.
  public boolean containsAllRows(List<BoundExpression> conditions) {

    return requirements().stream()
        .allMatch(wanted -> Lists.any(conditions, given -> Implication.follows(wanted, given)));
  }

  /// Returns the conjuncts of a partial index's predicate; none for another index.
  public List<BoundExpression> requirements() {
    return switch (predicate) {
      case null -> List.of();
      case BoundExpression.And(_, var operands) -> operands;
      default -> List.of(predicate);
    };
  }

  /// Returns the distance by which a vector index orders rows.
  public VectorDistance distance() {
    OperatorClass operators = Objects.requireNonNull(index().parts().getFirst().terms());
    return Objects.requireNonNull(operators.distance());
  }
}
