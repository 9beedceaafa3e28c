package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the user-defined functions whose results a table stores, in indexes or generated columns,
/// and their transitive callees. These functions must not change while their results are stored
/// (docs/internals/catalog-and-ddl.md#stored-expressions).
///
/// The SQL is not bound for this, so every overload of a called name counts.
///
/// @param catalog of one database
public record PinnedFunctions(CatalogSnapshot catalog) {
  /// An index, a partition key or a generated column.
  ///
  /// @param id the id of the index or partitioned table, or the negated id of the column
  /// @param what a description for messages
  private record Stored(int id, String what, List<String> texts) {}

  private static List<Stored> stored(TableDescriptor table) {
    List<Stored> all = new ArrayList<>();
    if (table.partitionKey() != null) {
      all.add(
          new Stored(
              table.id(),
              "the partition key of table " + table.name(),
              table.partitionKey().texts()));
    }
    for (IndexDescriptor index : table.indexes()) {
      all.add(new Stored(index.id(), "index " + index.name(), index.texts()));
    }
    for (ColumnDescriptor column : table.columns()) {
      String text = column.defaultText();
      if (column.generated() == ColumnDescriptor.Generated.STORED && text != null) {
        all.add(
            new Stored(
                -column.id(),
                "column %s of table %s".formatted(column.name(), table.name()),
                List.of(text)));
      }
    }
    return Lists.filter(all, each -> !each.texts().isEmpty());
  }

  /// Returns the functions that a table pins.
  public List<FunctionDescriptor> of(TableDescriptor table) {
    return calledBy(stored(table).stream().flatMap(each -> each.texts().stream()).toList());
  }

  private List<FunctionDescriptor> calledBy(List<String> texts) {
    if (texts.isEmpty()) {
      return List.of();
    }
    Set<FunctionDescriptor> found = new LinkedHashSet<>();
    for (FunctionDescriptor function : catalog.routines().calledIn(texts)) {
      found.add(function);
      found.addAll(catalog.routines().calledBy(function));
    }
    return List.copyOf(found);
  }

  /// Returns a fingerprint of everything that determines the results of a table's pinned functions.
  /// It is equal in all catalogs where they are the same.
  public Set<String> meaning(TableDescriptor table) {
    return meaning(of(table));
  }

  private Set<String> meaning(List<FunctionDescriptor> functions) {
    Set<String> meaning = new TreeSet<>();
    for (FunctionDescriptor each : functions) {
      meaning.add(
          List.of(
                  catalog.schemaName(each.schema()),
                  catalog.routines().described(each),
                  Lists.map(each.parameters(), given -> given.name() + "=" + given.defaultText()),
                  fields(each),
                  each.strict(),
                  overloadsFor(each, functions),
                  each.volatility(),
                  new TreeMap<>(each.settings()),
                  each.aggregate() == null ? each.body() : each.aggregate())
              .toString());
    }
    return meaning;
  }

  /// Returns the ids of the callers in whose bodies `function` may overload a built-in name.
  private List<Integer> overloadsFor(
      FunctionDescriptor function, List<FunctionDescriptor> callers) {
    return callers.stream()
        .filter(caller -> catalog.routines().mayOverload(function, caller))
        .map(FunctionDescriptor::id)
        .sorted()
        .toList();
  }

  /// Returns the fields of the composite types that a function takes, returns or appears to name.
  private Set<String> fields(FunctionDescriptor function) {
    Set<String> fields = new TreeSet<>();
    for (CompositeDescriptor type : catalog.ofKind(CompositeDescriptor.class)) {
      if (function.has(type)
          || Dependencies.names(function.body().toLowerCase(Locale.ROOT), type)
          || Dependencies.names(function.body(), type)) {
        fields.add(catalog.type(type.id()).fields().toString());
      }
    }
    return fields;
  }

  /// Returns the functions whose behavior a catalog difference may change directly.
  private Stream<? extends Descriptor> functionsChangedBy(DescriptorDiff change) {
    Descriptor old = change.oldDescriptor();
    Descriptor now = change.newDescriptor();
    // A function's owner determines where overloads apply.
    if (now instanceof RoleDescriptor is) {
      RoleDescriptor was = change.oldRole();
      return was.is(RoleDescriptor.Attribute.SUPERUSER) != is.is(RoleDescriptor.Attribute.SUPERUSER)
          ? catalog.routines().all().stream()
          : was.objectsDifferingIn(is).stream()
              .flatMap(id -> Stream.ofNullable(catalog.find(id)))
              .filter(FunctionDescriptor.class::isInstance);
    }
    boolean anyMay =
        change.latest() instanceof CompositeDescriptor
            || old instanceof RoleDescriptor
            || (old instanceof SchemaDescriptor && now != null && !old.name().equals(now.name()));
    return anyMay
        ? catalog.routines().all().stream()
        : change.versions().filter(FunctionDescriptor.class::isInstance);
  }

  /// Describes a stored expression that exists in both catalogs but would be computed differently
  /// in `other`; null if there is none.
  public @Nullable String outdatedIn(CatalogSnapshot other) {
    List<Descriptor> functions =
        DescriptorDiff.between(catalog, other).stream()
            .<Descriptor>flatMap(this::functionsChangedBy)
            .toList();
    return outdatedIn(other, new Dependents(catalog).transitive(functions));
  }

  /// As {@link #outdatedIn(CatalogSnapshot)}, for the tables among some objects of this catalog.
  public @Nullable String outdatedIn(CatalogSnapshot other, Collection<Descriptor> objects) {
    PinnedFunctions theirs = new PinnedFunctions(other);
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor table
          && other.find(table.id()) instanceof TableDescriptor same) {
        Set<Integer> kept = Set.copyOf(Lists.map(stored(same), Stored::id));
        for (Stored each : Lists.filter(stored(table), each -> kept.contains(each.id()))) {
          if (!meaning(calledBy(each.texts()))
              .equals(theirs.meaning(theirs.calledBy(each.texts())))) {
            return each.what();
          }
        }
      }
    }
    return null;
  }
}
