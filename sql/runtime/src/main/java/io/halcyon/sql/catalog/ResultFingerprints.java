package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Fingerprints of what determines the results that a table stores. They go by name, so they can be
/// compared between a backup and a cluster, or between two runs of a statement.
///
/// @param source has the table and its recorded references
/// @param catalog defines the functions and other objects of the same names
public record ResultFingerprints(
    TableDescriptor table, CatalogSnapshot source, CatalogSnapshot catalog) {
  /// Returns those of the functions, with their overloads and callees, and of the text search
  /// objects.
  public Set<String> ofFunctions() {
    List<StoredResult> results = StoredResult.of(table, source);
    Set<String> meaning = meaning(results.stream().flatMap(each -> called(each).stream()).toList());
    for (StoredResult result : results) {
      result
          .searchObjects(table, catalog, each -> names(result, each))
          .forEach(used -> meaning.add(catalog.customObjects().meaning(used)));
    }
    return meaning;
  }

  /// Returns one for each cast with a function that could apply to the types in the expressions.
  public Set<String> ofCasts() {
    CustomObjects custom = catalog.customObjects();
    List<CastDescriptor> casts = Lists.filter(custom.casts(), each -> each.function() != 0);
    Set<String> meaning = new TreeSet<>();
    for (StoredResult result :
        casts.isEmpty() ? List.<StoredResult>of() : StoredResult.of(table, source)) {
      List<SqlType> types = new ArrayList<>(result.columnTypes(table));
      for (Reference reference : result.references()) {
        if (reference.kind() == Reference.Kind.TYPE) {
          types.add(source.type(reference.part()));
        }
      }
      pinned().withCallees(called(result)).forEach(each -> types.addAll(custom.signatureOf(each)));
      Predicate<Descriptor> occurs = CustomObjects.occurringIn(types);
      for (CastDescriptor cast : Lists.filter(casts, each -> custom.mayApply(each, occurs))) {
        meaning.add(
            cast.described(catalog)
                + " "
                + meaning(custom.functionsOf(List.of(cast)))
                + (cast.function() < CatalogSnapshot.FIRST_USER_ID ? cast.function() : ""));
      }
    }
    return meaning;
  }

  /// Returns the functions and the operators' functions of the names that a result refers to.
  private List<FunctionDescriptor> called(StoredResult result) {
    CustomObjects custom = catalog.customObjects();
    List<FunctionDescriptor> called =
        new ArrayList<>(
            custom.functionsOf(Lists.filter(custom.operators(), each -> names(result, each))));
    for (Reference reference : result.references()) {
      if (source.find(reference.id()) instanceof FunctionDescriptor function) {
        SchemaDescriptor schema = catalog.schema(source.schemaName(function.schema()));
        if (schema != null) {
          called.addAll(catalog.routines().named(schema.id(), function.name()));
        }
      }
    }
    return called;
  }

  /// Returns whether a result refers to an object of the same kind and name.
  private boolean names(StoredResult result, CustomObject object) {
    return Lists.any(
        result.references(),
        each ->
            source.find(each.id()) instanceof CustomObject used
                && used.getClass() == object.getClass()
                && used.name().equals(object.name())
                && source
                    .schemaName(used.namespace())
                    .equals(catalog.schemaName(object.namespace())));
  }

  private Set<String> meaning(List<FunctionDescriptor> called) {
    List<FunctionDescriptor> functions = pinned().withCallees(called);
    Set<String> meaning = new TreeSet<>();
    for (FunctionDescriptor each : functions) {
      meaning.add(
          List.of(
                  catalog.schemaName(each.schema()),
                  catalog.routines().described(each),
                  Lists.map(each.parameters(), given -> given.name() + "=" + given.defaultText()),
                  Lists.map(
                          pinned().composites(each),
                          type -> catalog.type(type.id()).fields().toString())
                      .stream()
                      .sorted()
                      .distinct()
                      .toList(),
                  each.strict(),
                  pinned().overloadsFor(each, functions),
                  each.volatility(),
                  new TreeMap<>(each.settings()),
                  each.aggregate() == null ? each.body() : each.aggregate())
              .toString());
      meaning.addAll(pinned().customMeanings(each));
    }
    return meaning;
  }

  private PinnedFunctions pinned() {
    return new PinnedFunctions(catalog);
  }
}
