package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.lexer.QuotedName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A row-level security policy (docs/internals/catalog-and-ddl.md#row-level-security).
///
/// @param permissive whether it admits rows on its own; a restrictive policy only narrows the
///   permissive ones
/// @param roles ids of the roles that it applies to; that of `public` for all
/// @param using the predicate for existing rows; null if there is none
/// @param check the predicate for written rows; null for the same as `using`
public record Policy(
    int id,
    String name,
    Command command,
    boolean permissive,
    List<Integer> roles,
    @Nullable Condition using,
    @Nullable Condition check,
    @Nullable String comment) {
  /// A relation as it was resolved when the predicate was created.
  ///
  /// @param nextColumn a table's next column id at that time; the predicate does not see columns
  ///   added later
  public record Used(int id, int nextColumn) {}

  /// A predicate over the table's columns, which may have subqueries.
  ///
  /// @param names the relations that it reads, as {@linkplain Relation#written written}
  public record Condition(String text, Map<String, Used> names) {
    public Condition {
      names = Map.copyOf(names);
    }

    /// Returns a predicate that has these relations by id, or by their schemas and present names.
    public static Condition reading(String text, List<Integer> relations, CatalogSnapshot catalog) {
      Map<String, Used> names = new HashMap<>();
      Relation.named(relations, catalog)
          .forEach((name, found) ->
              names.put(
                  name,
                  new Used(
                      found.id(),
                      catalog.find(found.id()) instanceof TableDescriptor table
                          ? table.nextColumn()
                          : found.columns())));
      return new Condition(text, names);
    }

    /// Returns a view that filters the table by this predicate, so that the predicate can be bound
    /// like a view. The view is not in any catalog.
    public ViewDescriptor asView(TableDescriptor table, CatalogSnapshot catalog) {
      List<String> own = List.of(catalog.schemaName(table.schema()), table.name());
      Map<String, Relation.Found> found = new HashMap<>();
      found.put(Relation.written(own), new Relation.Found(table.id(), Integer.MAX_VALUE));
      names.forEach(
          (name, used) -> found.put(name, new Relation.Found(used.id(), seen(used, catalog))));
      return new ViewDescriptor(
          table.id(),
          table.schema(),
          table.name(),
          List.of(),
          List.of(),
          List.of(),
          "SELECT FROM %s WHERE %s".formatted(QuotedName.joined(own), text),
          found.values().stream().map(Relation.Found::id).distinct().toList(),
          found,
          Map.of(),
          null,
          null,
          List.of(),
          Map.of(),
          Map.of());
    }

    private static int seen(Used used, CatalogSnapshot catalog) {
      return catalog.find(used.id()) instanceof TableDescriptor table
          ? Lists.filter(table.columns(), each -> !each.hidden() && each.id() < used.nextColumn())
              .size()
          : used.nextColumn();
    }

    /// Returns whether the predicate reads a relation.
    public boolean reads(int relation) {
      return Lists.any(names.values(), used -> used.id() == relation);
    }
  }

  public Policy {
    roles = List.copyOf(roles);
  }

  /// Returns the `USING` and `WITH CHECK` predicates that are present.
  public List<Condition> conditions() {
    return Stream.of(using, check).flatMap(Stream::ofNullable).toList();
  }

  /// Returns a description for messages.
  public String described(TableDescriptor table) {
    return "policy %s on table %s".formatted(name, table.name());
  }

  public Policy named(String newName, @Nullable String newComment) {
    return new Policy(id, newName, command, permissive, roles, using, check, newComment);
  }

  public Policy with(
      List<Integer> newRoles, @Nullable Condition newUsing, @Nullable Condition newCheck) {
    return new Policy(id, name, command, permissive, newRoles, newUsing, newCheck, comment);
  }

  public Policy changing(UnaryOperator<Condition> change) {
    return with(
        roles,
        using == null ? null : change.apply(using),
        check == null ? null : change.apply(check));
  }

  /// Returns a copy with other ids for the policy, its roles and the relations that it reads.
  public Policy renumbered(IntUnaryOperator ids) {
    List<Integer> others = Lists.map(roles, ids::applyAsInt);
    return new Policy(ids.applyAsInt(id), name, command, permissive, others, using, check, comment)
        .changing(old -> {
          Map<String, Used> names = new HashMap<>(old.names());
          names.replaceAll((_, used) -> new Used(ids.applyAsInt(used.id()), used.nextColumn()));
          return new Condition(RegclassIds.withRelations(old.text(), ids), names);
        });
  }
}
