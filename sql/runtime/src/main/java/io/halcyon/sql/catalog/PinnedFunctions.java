package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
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
  ///
  /// @param called the ids of the functions in its bound expressions, which show the casts in use
  public List<FunctionDescriptor> of(TableDescriptor table, Set<Integer> called) {
    List<FunctionDescriptor> all = new ArrayList<>(namedBy(table));
    all.addAll(functionsOf(Lists.filter(casts(table), each -> called.contains(each.function()))));
    return all;
  }

  private List<FunctionDescriptor> namedBy(TableDescriptor table) {
    return calledBy(stored(table).stream().flatMap(each -> each.texts().stream()).toList());
  }

  private List<FunctionDescriptor> functionsOf(List<CastDescriptor> casts) {
    return withCallees(catalog.customObjects().functionsOf(casts));
  }

  private List<FunctionDescriptor> calledBy(List<String> texts) {
    return texts.isEmpty() ? List.of() : withCallees(catalog.routines().calledIn(texts));
  }

  private List<FunctionDescriptor> withCallees(List<FunctionDescriptor> functions) {
    Set<FunctionDescriptor> found = new LinkedHashSet<>();
    for (FunctionDescriptor function : functions) {
      found.add(function);
      found.addAll(catalog.routines().calledBy(function));
    }
    // A temporary function only shares the name of a callee: no other session could call it.
    found.removeIf(each -> SchemaDescriptor.isTemporary(each) && !functions.contains(each));
    return List.copyOf(found);
  }

  /// Returns a fingerprint of everything that determines the results of a table's pinned functions.
  /// It is equal in all catalogs where they are the same.
  public Set<String> meaning(TableDescriptor table) {
    Set<String> meaning = meaning(namedBy(table));
    for (Stored each : stored(table)) {
      searchObjects(table, each)
          .forEach(used -> meaning.add(catalog.customObjects().meaning(used)));
    }
    return meaning;
  }

  /// Returns the text search objects that an index or a partition key uses directly. A generated
  /// column pins none: as in PostgreSQL, it keeps its values until their rows are updated.
  private List<CustomObject> searchObjects(TableDescriptor table, Stored stored) {
    CustomObjects custom = catalog.customObjects();
    if (stored.id() < 0 || custom.all().isEmpty()) {
      return List.of();
    }
    boolean computed = CustomObjects.mayComputeConfiguration(stored.texts());
    return Lists.filter(
        custom.all(),
        each ->
            (computed && each instanceof SearchConfigurationDescriptor)
                || (!(each instanceof OperatorDescriptor) && each.namedIn(stored.texts(), catalog))
                || Lists.any(
                    columns(table, stored),
                    column -> each.getClass().equals(SearchObjects.kindOf(column.sqlType()))));
  }

  private static List<ColumnDescriptor> columns(TableDescriptor table, Stored stored) {
    Set<String> words = Words.in(stored.texts());
    return Lists.filter(table.columns(), each -> words.contains(Words.key(each.name())));
  }

  /// Returns a fingerprint of each cast that a table's stored expressions may use.
  public Set<String> castMeanings(TableDescriptor table) {
    return new TreeSet<>(Lists.map(casts(table), this::meaning));
  }

  private String meaning(CastDescriptor cast) {
    return cast.described(catalog)
        + " "
        + meaning(functionsOf(List.of(cast)))
        + (cast.function() < CatalogSnapshot.FIRST_USER_ID ? cast.function() : "");
  }

  private List<CastDescriptor> casts(TableDescriptor table) {
    return stored(table).stream().flatMap(each -> casts(table, each).stream()).distinct().toList();
  }

  /// Returns the casts with functions that a stored expression may use.
  private List<CastDescriptor> casts(TableDescriptor table, Stored stored) {
    CustomObjects custom = catalog.customObjects();
    List<CastDescriptor> casts = Lists.filter(custom.casts(), each -> each.function() != 0);
    if (casts.isEmpty()) {
      return casts;
    }
    List<SqlType> types =
        new ArrayList<>(Lists.map(columns(table, stored), ColumnDescriptor::sqlType));
    if (stored.id() < 0) {
      types.add(table.columnById(-stored.id()).sqlType());
    }
    calledBy(stored.texts()).forEach(each -> types.addAll(custom.signatureOf(each)));
    Predicate<Descriptor> occurs = custom.occurringIn(types, stored.texts());
    return Lists.filter(casts, each -> custom.mayApply(each, occurs));
  }

  /// Returns whether an object that a stored expression uses directly works differently in another
  /// catalog. A cast that has been dropped was not in use, or has taken the expression with it.
  private boolean hasChanged(TableDescriptor table, Stored stored, PinnedFunctions theirs) {
    CustomObjects ours = catalog.customObjects();
    CustomObjects other = theirs.catalog.customObjects();
    return Lists.any(
            searchObjects(table, stored),
            each ->
                !(theirs.catalog.find(each.id()) instanceof CustomObject same
                    && ours.meaning(each).equals(other.meaning(same))))
        || Lists.any(
            casts(table, stored),
            each ->
                theirs.catalog.find(each.id()) != null
                    && !meaning(functionsOf(List.of(each)))
                        .equals(theirs.meaning(theirs.functionsOf(List.of(each)))));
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
      CustomObjects custom = catalog.customObjects();
      for (CustomObject used : custom.usedBy(each)) {
        boolean trusted =
            used instanceof OperatorDescriptor operator
                && !Operators.named(operator.name(), operator.left() == 0).isEmpty()
                && custom.isTrustedIn(each, operator);
        meaning.add(custom.meaning(used) + " " + trusted);
      }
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
              .flatMap(each ->
                  each instanceof OperatorDescriptor
                      ? catalog.routines().all().stream()
                      : each instanceof FunctionDescriptor function
                          ? Stream.of(function)
                          : Stream.<FunctionDescriptor>empty());
    }
    if (change.latest() instanceof CustomObject
        || (old instanceof FunctionDescriptor && catalog.customObjects().hasOperatorsOrCasts())) {
      // No index tells which bodies use these, or which tables take a configuration from a column.
      return catalog.all().stream().filter(TableDescriptor.class::isInstance);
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
          if (!meaning(calledBy(each.texts())).equals(theirs.meaning(theirs.calledBy(each.texts())))
              || hasChanged(table, each, theirs)) {
            return each.what();
          }
        }
      }
    }
    return null;
  }
}
