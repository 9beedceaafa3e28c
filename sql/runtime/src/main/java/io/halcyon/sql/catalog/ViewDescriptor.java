package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableStatement.CheckOption;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A view.
///
/// @param columns names of its columns
/// @param types their types, by OID
/// @param modifiers of their types
/// @param query its definition, as text
/// @param uses ids of the relations that it reads
/// @param names the same relations by their names in the query, even if they were renamed since
/// @param options {@link #BARRIER} and {@link #INVOKER}, if specified
/// @param check its `CHECK OPTION`; null for none
/// @param triggers its row-level `INSTEAD OF` triggers, sorted by name
/// @param collations of the columns that have one, by position
/// @param columnComments by position
public record ViewDescriptor(
    int id,
    int schema,
    String name,
    List<String> columns,
    List<Integer> types,
    List<Integer> modifiers,
    String query,
    List<Integer> uses,
    Map<String, Relation.Found> names,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Boolean> options,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CheckOption check,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TriggerDescriptor> triggers,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Collation> collations,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, String> columnComments)
    implements Descriptor, Relation {
  /// The option that hides the view's filtered-out rows from its reader's predicates.
  public static final String BARRIER = "security_barrier";

  /// The option that makes the view use its reader's privileges and policies instead of its
  /// owner's.
  public static final String INVOKER = "security_invoker";

  /// The option's name for {@link #check}.
  public static final String CHECK = "check_option";

  public ViewDescriptor {
    // Absent in descriptors that earlier releases stored.
    names = Map.copyOf(Objects.requireNonNullElse(names, Map.of()));
    options = Map.copyOf(Objects.requireNonNullElse(options, Map.of()));
    collations = Map.copyOf(Objects.requireNonNullElse(collations, Map.of()));
    columnComments = Map.copyOf(Objects.requireNonNullElse(columnComments, Map.of()));
    triggers =
        triggers == null
            ? List.of()
            : triggers.stream().sorted(Comparator.comparing(TriggerDescriptor::name)).toList();
  }

  /// Returns all options as text, by name.
  public Map<String, String> written() {
    Map<String, String> all = new HashMap<>();
    options.forEach((option, value) -> all.put(option, value.toString()));
    if (check != null) {
      all.put(CHECK, check.name().toLowerCase(Locale.ROOT));
    }
    return all;
  }

  public boolean has(String option) {
    return options.getOrDefault(option, false);
  }

  public ViewDescriptor with(Map<String, Boolean> others, @Nullable CheckOption checked) {
    return new ViewDescriptor(
        id,
        schema,
        name,
        columns,
        types,
        modifiers,
        query,
        uses,
        names,
        others,
        checked,
        comment,
        triggers,
        collations,
        columnComments);
  }

  /// Returns a copy with other column names or an equivalent query text.
  public ViewDescriptor spelled(List<String> others, String text) {
    return new ViewDescriptor(
        id,
        schema,
        name,
        others,
        types,
        modifiers,
        text,
        uses,
        names,
        options,
        check,
        comment,
        triggers,
        collations,
        columnComments);
  }

  /// Returns a copy with another schema and name.
  public ViewDescriptor named(int place, String newName) {
    return new ViewDescriptor(
        id,
        place,
        newName,
        columns,
        types,
        modifiers,
        query,
        uses,
        names,
        options,
        check,
        comment,
        triggers,
        collations,
        columnComments);
  }

  public ViewDescriptor commented(@Nullable String text) {
    return new ViewDescriptor(
        id,
        schema,
        name,
        columns,
        types,
        modifiers,
        query,
        uses,
        names,
        options,
        check,
        text,
        triggers,
        collations,
        columnComments);
  }

  /// @param place the column's position
  public ViewDescriptor commenting(int place, @Nullable String text) {
    Map<Integer, String> all = new HashMap<>(columnComments);
    all.compute(place, (_, _) -> text);
    return new ViewDescriptor(
        id,
        schema,
        name,
        columns,
        types,
        modifiers,
        query,
        uses,
        names,
        options,
        check,
        comment,
        triggers,
        collations,
        all);
  }

  /// Returns a copy with trigger `old` replaced by `now`; either may be null.
  public ViewDescriptor replacing(
      @Nullable TriggerDescriptor old, @Nullable TriggerDescriptor now) {
    List<TriggerDescriptor> others =
        Stream.concat(triggers.stream().filter(each -> !each.equals(old)), Stream.ofNullable(now))
            .toList();
    return new ViewDescriptor(
        id,
        schema,
        name,
        columns,
        types,
        modifiers,
        query,
        uses,
        names,
        options,
        check,
        comment,
        others,
        collations,
        columnComments);
  }

  /// Returns the `INSTEAD OF` triggers for an event.
  public List<TriggerDescriptor> insteadOf(TriggerDescriptor.Event event) {
    return Lists.filter(triggers, each -> each.events().contains(event));
  }

  ViewDescriptor naming(Map<String, Relation.Found> others) {
    return new ViewDescriptor(
        id,
        schema,
        name,
        columns,
        types,
        modifiers,
        query,
        uses,
        others,
        options,
        check,
        comment,
        triggers,
        collations,
        columnComments);
  }

  /// Returns the view as the binder sees it.
  RelationDescriptor relation(CatalogSnapshot catalog) {
    List<RelationDescriptor.Column> shown = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      shown.add(
          new RelationDescriptor.Column(
              columns.get(i), typeOf(i, catalog), modifiers.get(i), false, false));
    }
    return new RelationDescriptor(
        id,
        catalog.version(),
        catalog.schemaName(schema),
        name,
        shown,
        RelationDescriptor.Kind.VIEW,
        (Query) Parser.stored(query));
  }

  /// Returns the type of the column at a position, with its collation.
  public SqlType typeOf(int column, CatalogSnapshot catalog) {
    return catalog.type(types.get(column)).collated(collations.get(column));
  }
}
