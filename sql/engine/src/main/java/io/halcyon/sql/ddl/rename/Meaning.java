package io.halcyon.sql.ddl.rename;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.reference.BoundText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// What a bound text computes, without the names that it uses for that.
///
/// @param references the objects that it uses
/// @param calls the user-defined functions that it calls by name, in the order of binding
/// @param nodes the positions of its columns, the ids of all its functions, and the field names of
///   its anonymous rows, which functions such as `to_json` show
record Meaning(Set<Reference> references, List<Integer> calls, List<Object> nodes) {
  private record Place(int levelsUp, int index) {}

  static Meaning of(BoundText text) {
    // Elsewhere, the row of the text's own table is anonymous, and shows its new column names.
    boolean hasFrom =
        text.text().kind() == StoredText.Kind.QUERY
            || text.text().kind() == StoredText.Kind.ROUTINE_BODY;
    List<Object> nodes = new ArrayList<>();
    for (BoundExpression node : text.expressions()) {
      switch (node) {
        case BoundExpression.Column column ->
            nodes.add(new Place(column.levelsUp(), column.index()));
        case BoundExpression.RowConstructor row when hasFrom && !row.type().isComposite() ->
            nodes.add(row.names());
        case BoundExpression.Aggregate call -> nodes.add(call.function().id());
        case BoundExpression.WindowCall call -> nodes.add(call.function().id());
        default -> BoundTrees.functions(node).forEach(function -> nodes.add(function.id()));
      }
    }
    List<Integer> calls =
        text.occurrences().stream()
            .map(BoundText.Occurrence::reference)
            .filter(each -> each.kind() == Reference.Kind.FUNCTION)
            .map(Reference::id)
            .toList();
    return new Meaning(Set.copyOf(text.references()), calls, nodes);
  }

  /// Returns whether a rewritten text means what the original did.
  boolean isSameAs(Meaning original) {
    return hasObjectsOf(original) && nodes.equals(original.nodes);
  }

  /// Returns whether a rewritten text uses what the original did. It may name more types, in casts.
  boolean hasObjectsOf(Meaning original) {
    return calls.equals(original.calls)
        && references.containsAll(original.references)
        && references.stream()
            .allMatch(each ->
                each.kind() == Reference.Kind.TYPE
                    || each.kind() == Reference.Kind.EXTENSION_TYPE
                    || original.references.contains(each));
  }
}
