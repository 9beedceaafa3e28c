package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.function.Extension;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The names that objects and their parts have in two catalog versions. Not thread-safe.
final class NameChanges {
  private final CatalogSnapshot before;
  private final CatalogSnapshot after;
  private final Map<Parts, Map<Integer, String>> partNames = new HashMap<>();
  private @Nullable List<DescriptorDiff> differences;

  private record Parts(boolean old, int object, boolean indexes) {}

  NameChanges(CatalogSnapshot before, CatalogSnapshot after) {
    this.before = before;
    this.after = after;
  }

  CatalogSnapshot before() {
    return before;
  }

  CatalogSnapshot after() {
    return after;
  }

  /// Returns the objects whose SQL may use a renamed or moved object, column, field or label, in
  /// their old versions.
  List<Descriptor> usersOfRenamed() {
    List<Descriptor> renamed = new ArrayList<>();
    for (DescriptorDiff diff : differences()) {
      Descriptor old = diff.oldDescriptor();
      if (old instanceof SchemaDescriptor && !old.name().equals(diff.latest().name())) {
        renamed.addAll(before.dependents(old.id()));
      } else if (old != null && (newName(old.id()) != null || hasRenamedParts(old))) {
        renamed.add(old);
      }
    }
    return renamed.isEmpty() ? List.of() : new Dependents(before).transitive(renamed);
  }

  /// Returns the objects whose SQL may resolve to a new overload or names a renamed index, in their
  /// old versions.
  List<Descriptor> usersOfOverloadsAndIndexes() {
    List<Descriptor> users = new ArrayList<>();
    for (Descriptor now : DescriptorDiff.written(differences())) {
      if (isNewOverload(now)) {
        users.addAll(hidesBuiltIn(now) ? before.all() : new Dependents(before).mayResolveTo(now));
      } else if (!newPartNames(now.id(), Reference.Kind.INDEX).isEmpty()) {
        for (StoredText text : before.references().textsUsing(now.id())) {
          if (Lists.any(
              before.references().of(text), each -> each.kind() == Reference.Kind.INDEX)) {
            users.add(text.owner());
          }
        }
      }
    }
    return users;
  }

  private List<DescriptorDiff> differences() {
    if (differences == null) {
      differences = DescriptorDiff.between(before, after);
    }
    return differences;
  }

  /// Returns whether a function or operator accepts calls that it did not accept before.
  private boolean isNewOverload(Descriptor object) {
    Descriptor old = before.find(object.id());
    return switch (object) {
      case FunctionDescriptor function ->
          !(old instanceof FunctionDescriptor was)
              || newName(object.id()) != null
              || !was.parameters().equals(function.parameters());
      case OperatorDescriptor _ -> old == null || newName(object.id()) != null;
      default -> false;
    };
  }

  /// No references to built-in functions are recorded. Those of extensions are visible in every
  /// schema, and earlier releases stored casts such as `inet(x)` unqualified.
  private boolean hidesBuiltIn(Descriptor object) {
    return object instanceof FunctionDescriptor function
        && (!Catalog.BUILT_IN.functions(qualifiedName(function, after)).isEmpty()
            || !Extension.overloads(function.name()).isEmpty()
            || Catalog.BUILT_IN.type(List.of(function.name())) != null);
  }

  /// Returns whether a function or operator now competes for its calls with another one.
  boolean hasNewRival(int id) {
    List<? extends Descriptor> overloads =
        switch (after.find(id)) {
          case FunctionDescriptor function ->
              after.routines().named(function.schema(), function.name());
          case OperatorDescriptor operator ->
              after.customObjects().operators(operator.schema(), operator.name());
          case null, default -> List.of();
        };
    return overloads.size() > 1 && Lists.any(overloads, this::isNewOverload);
  }

  /// Returns the schema and name of an object; null unless one of them has changed.
  @Nullable List<String> newName(int id) {
    Descriptor old = before.find(id);
    Descriptor now = after.find(id);
    if (old == null || now == null) {
      return null;
    }
    List<String> name = qualifiedName(now, after);
    return name.equals(qualifiedName(old, before)) ? null : name;
  }

  /// Returns an empty list for an object that is in no schema.
  static List<String> qualifiedName(Descriptor object, CatalogSnapshot catalog) {
    Integer schema =
        switch (object) {
          case Relation relation -> relation.schema();
          case UserDefinedType type -> type.schema();
          case CollationDescriptor collation -> collation.schema();
          case FunctionDescriptor function -> function.schema();
          case CastDescriptor _ -> null;
          case CustomObject custom -> custom.namespace();
          default -> null;
        };
    return schema == null ? List.of() : List.of(catalog.schemaName(schema), object.name());
  }

  String oldName(int id) {
    return Objects.requireNonNull(before.find(id)).name();
  }

  /// Returns the old name of a column, a field or an index.
  String oldPartName(Reference part) {
    return partNames(true, part.id(), part.kind()).getOrDefault(part.part(), "");
  }

  /// Returns the new name of a column, a field or an index; the old one if it was dropped.
  String newPartName(Reference part) {
    return partNames(false, part.id(), part.kind()).getOrDefault(part.part(), oldPartName(part));
  }

  boolean isRenamedPart(Reference part) {
    return !oldPartName(part).equals(newPartName(part));
  }

  /// Returns whether a column, field or label of an object has another name.
  boolean hasRenamedParts(Descriptor object) {
    return !newPartNames(object.id(), Reference.Kind.FIELD).isEmpty();
  }

  /// Returns the new names of an object's renamed parts.
  List<String> newPartNames(int id, Reference.Kind kind) {
    Map<Integer, String> old = partNames(true, id, kind);
    return partNames(false, id, kind).entrySet().stream()
        .filter(each -> !old.getOrDefault(each.getKey(), each.getValue()).equals(each.getValue()))
        .map(Map.Entry::getValue)
        .toList();
  }

  boolean hasOtherFieldNumbers(Descriptor object) {
    return !partNames(true, object.id(), Reference.Kind.FIELD)
        .keySet()
        .equals(partNames(false, object.id(), Reference.Kind.FIELD).keySet());
  }

  /// Returns the names of an object's indexes, or else of its columns, fields or labels, by their
  /// numbers.
  private Map<Integer, String> partNames(boolean old, int id, Reference.Kind kind) {
    return partNames.computeIfAbsent(
        new Parts(old, id, kind == Reference.Kind.INDEX),
        parts -> namesIn(old ? before : after, id, parts.indexes()));
  }

  private static Map<Integer, String> namesIn(CatalogSnapshot catalog, int id, boolean indexes) {
    Descriptor object = catalog.find(id);
    Map<Integer, String> names = new HashMap<>();
    if (indexes) {
      if (object instanceof TableDescriptor table) {
        table.indexes().forEach(index -> names.put(index.id(), index.name()));
      }
    } else if (object instanceof Relation relation) {
      return relation.numberedColumns();
    } else if (object instanceof CompositeDescriptor) {
      catalog.type(id).fields().forEach(field -> names.put(field.number(), field.name()));
    } else if (object instanceof EnumDescriptor type) {
      type.labels().forEach(label -> names.put(label.id(), label.text()));
    }
    return names;
  }
}
