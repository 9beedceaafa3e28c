package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the user-defined functions whose results a table stores, in indexes or generated columns,
/// and their transitive callees. These functions must not change while their results are stored
/// (docs/internals/catalog-and-ddl.md#stored-expressions).
///
/// The calls of a table and of a bound body are their recorded {@link References}. In a quoted
/// body, every overload of a called name counts.
///
/// @param catalog of one database
public record PinnedFunctions(CatalogSnapshot catalog) {
  /// Returns the functions that a table pins.
  public List<FunctionDescriptor> of(TableDescriptor table) {
    return StoredResult.of(table, catalog).stream()
        .flatMap(each -> pinnedBy(each).stream())
        .distinct()
        .toList();
  }

  /// Returns whether a function that a table pins may see the labels of an enum.
  public boolean maySeeLabels(TableDescriptor table, EnumDescriptor type) {
    List<FunctionDescriptor> functions = of(table);
    if (functions.isEmpty()) {
      return false;
    }
    List<Descriptor> carriers = new ArrayList<>(List.of(type));
    carriers.addAll(
        Lists.filter(
            new Dependents(catalog).transitive(List.of(type)), UserDefinedType.class::isInstance));
    List<Reference> references = new ArrayList<>();
    if (Lists.any(functions, this::takesAnyType)) {
      StoredResult.of(table, catalog).forEach(each -> references.addAll(each.references()));
    }
    functions.forEach(each -> references.addAll(catalog.references().of(each)));
    return catalog.tablesUsing(type).contains(table)
        || Lists.any(
            carriers,
            carrier ->
                Lists.any(references, each -> each.id() == carrier.id())
                    || Lists.any(functions, each -> mayUse(each, (UserDefinedType) carrier)));
  }

  /// Returns whether a caller can pass a type that the function does not name.
  private boolean takesAnyType(FunctionDescriptor function) {
    return function.argumentTypes().stream()
        .flatMap(oid -> catalog.type(oid).withMembers().stream())
        .anyMatch(type -> type.kind() == SqlType.Kind.PSEUDO || type.isRow());
  }

  private boolean mayUse(FunctionDescriptor function, UserDefinedType type) {
    return function.has(type)
        || (!function.bound() && UnboundNames.of(function, catalog).hasType(type.name()));
  }

  private List<FunctionDescriptor> pinnedBy(StoredResult result) {
    return withCallees(catalog.routines().calledThrough(result.references()));
  }

  /// Returns some functions and all that they may call, directly or not.
  List<FunctionDescriptor> withCallees(List<FunctionDescriptor> functions) {
    Set<FunctionDescriptor> found = new LinkedHashSet<>(functions);
    Deque<FunctionDescriptor> left = new ArrayDeque<>(found);
    for (FunctionDescriptor caller = left.poll(); caller != null; caller = left.poll()) {
      calleesOf(caller).stream().filter(found::add).forEach(left::add);
    }
    return List.copyOf(found);
  }

  private List<FunctionDescriptor> calleesOf(FunctionDescriptor caller) {
    Routines routines = catalog.routines();
    if (caller.bound()) {
      return routines.calledThrough(catalog.references().of(caller));
    }
    // A temporary function only shares the name of a callee: no other session could call it.
    return routines.namesCalledBy(caller).stream()
        .flatMap(name -> routines.named(name).stream())
        .filter(each -> !SchemaDescriptor.isTemporary(each))
        .toList();
  }

  /// Returns what determines a result. The names of the objects that it refers to do not.
  private Set<Object> fingerprint(TableDescriptor table, StoredResult result) {
    Set<Object> parts = new HashSet<>();
    List<FunctionDescriptor> functions = pinnedBy(result);
    for (FunctionDescriptor each : functions) {
      parts.add(
          List.of(
              each.id(),
              each.strict(),
              overloadsFor(each, functions),
              each.volatility(),
              each.settings(),
              Lists.map(each.parameters(), FunctionDescriptor.Parameter::name),
              StoredTexts.sqlOf(each),
              each.bound() ? ofBoundBody(each) : ofQuotedBody(each)));
    }
    List<SqlType> passed =
        Lists.any(functions, this::takesAnyType)
            ? Lists.map(table.columns(), ColumnDescriptor::sqlType)
            : List.of();
    parts.addAll(new PinnedTypes(catalog, functions).fingerprint(passed));
    for (CustomObject used : result.searchObjects(table, catalog, result::refersTo)) {
      parts.add(List.of(used.id(), catalog.customObjects().definition(used)));
    }
    return parts;
  }

  /// Returns what a bound body refers to.
  private List<Object> ofBoundBody(FunctionDescriptor function) {
    List<Reference> references = catalog.references().of(function);
    boolean computed = UnboundNames.of(function, catalog).computesConfiguration();
    CustomObjects custom = catalog.customObjects();
    List<CustomObject> searchObjects =
        Lists.filter(
            custom.searchObjects(),
            each -> computed || Lists.any(references, used -> used.id() == each.id()));
    return List.of(
        Set.copyOf(references),
        Lists.map(composites(function), this::fields),
        Lists.map(searchObjects, custom::definition));
  }

  /// Returns a quoted body with all that its names may resolve to.
  private List<Object> ofQuotedBody(FunctionDescriptor function) {
    UnboundNames names = UnboundNames.of(function, catalog);
    List<Descriptor> named = new ArrayList<>(calleesOf(function));
    named.addAll(Lists.filter(typesAndCollations(), type -> names.hasType(type.name())));
    // A body may qualify its parameters with the function's name.
    if (names.names().contains(function.name())) {
      named.add(function);
    }
    return List.of(
        function.aggregate() == null ? function.body() : function.aggregate(),
        Set.copyOf(Lists.map(named, this::qualifiedName)),
        Lists.map(composites(function), this::fields),
        customMeanings(function),
        namesakes(function, named));
  }

  /// Returns what decides between the objects that a body may name and their namesakes in
  /// extensions.
  private Set<Object> namesakes(FunctionDescriptor function, List<Descriptor> named) {
    CustomObjects custom = catalog.customObjects();
    Set<Object> parts = new HashSet<>();
    for (Descriptor own :
        Stream.concat(named.stream(), custom.usedBy(function).stream()).toList()) {
      for (Extension extension : extensionsNaming(own)) {
        parts.add(
            List.of(
                own.id(),
                own instanceof UserDefinedType && custom.isTrustedIn(function, own),
                Lists.map(catalog.lookups().schemasWith(extension.sqlName()), Descriptor::id)));
      }
    }
    return parts;
  }

  /// Returns the extensions that have an object of the same kind and name.
  private static List<Extension> extensionsNaming(Descriptor own) {
    Stream<@Nullable Extension> found =
        switch (own) {
          case FunctionDescriptor _ -> Extension.overloads(own.name()).stream().map(Extension::of);
          case OperatorDescriptor operator ->
              Operators.named(own.name(), operator.left() == 0).stream().map(Extension::of);
          case UserDefinedType _ ->
              Stream.ofNullable(Types.findDeclared(own.name()))
                  .filter(Extension::has)
                  .map(Extension::of);
          default -> Stream.empty();
        };
    return found.flatMap(Stream::ofNullable).toList();
  }

  private static boolean hasExtensionsTypeName(@Nullable Descriptor object) {
    return object instanceof UserDefinedType && !extensionsNaming(object).isEmpty();
  }

  List<Descriptor> typesAndCollations() {
    return Stream.of(
            CompositeDescriptor.class,
            EnumDescriptor.class,
            DomainDescriptor.class,
            RangeDescriptor.class,
            MultirangeDescriptor.class,
            CollationDescriptor.class)
        .<Descriptor>flatMap(kind -> catalog.ofKind(kind).stream())
        .toList();
  }

  private List<Object> qualifiedName(Descriptor object) {
    return List.of(
        object.id(), catalog.schemaName(Math.abs(ObjectName.within(object))), object.name());
  }

  private List<Object> fields(CompositeDescriptor type) {
    List<Object> fields = new ArrayList<>(List.of(type.id()));
    for (TypeDetails.Field field : catalog.type(type.id()).fields()) {
      fields.add(
          List.of(
              field.name(),
              field.number(),
              field.type().declaredOid(),
              field.modifier(),
              String.valueOf(field.type().collation())));
    }

    return fields;
  }

  /// Returns a fingerprint of each operator, cast and text search object that a body may use.
  Set<String> customMeanings(FunctionDescriptor function) {
    CustomObjects custom = catalog.customObjects();
    Set<String> meanings = new TreeSet<>();
    for (CustomObject used : custom.usedBy(function)) {
      boolean trusted =
          used instanceof OperatorDescriptor operator
              && !Operators.named(operator.name(), operator.left() == 0).isEmpty()
              && custom.isTrustedIn(function, operator);
      meanings.add(custom.meaning(used) + " " + trusted);
    }
    return meanings;
  }

  /// Returns the ids of the callers in whose bodies `function` may overload a built-in name.
  List<Integer> overloadsFor(FunctionDescriptor function, List<FunctionDescriptor> callers) {
    return callers.stream()
        .filter(caller -> catalog.routines().mayOverload(function, caller))
        .map(FunctionDescriptor::id)
        .sorted()
        .toList();
  }

  /// Returns the composite types that a function takes, returns or may name.
  List<CompositeDescriptor> composites(FunctionDescriptor function) {
    UnboundNames names = UnboundNames.of(function, catalog);
    return Lists.filter(
        catalog.ofKind(CompositeDescriptor.class),
        type -> function.has(type) || names.hasType(type.name()));
  }

  /// Returns the objects whose behavior a catalog difference may change directly.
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
                  each instanceof OperatorDescriptor || hasExtensionsTypeName(each)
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
            || hasExtensionsTypeName(now)
            || (old instanceof SchemaDescriptor was
                && now instanceof SchemaDescriptor is
                && !was.extensions().equals(is.extensions()))
            || (old instanceof SchemaDescriptor && now != null && !old.name().equals(now.name()));
    if (anyMay) {
      return catalog.routines().all().stream();
    }
    if (old != null
        && (now instanceof EnumDescriptor
            || now instanceof DomainDescriptor
            || servesDomain(old))) {
      return Stream.concat(Stream.of(old), catalog.routines().unbound().stream());
    }
    return losesName(old, now)
        ? catalog.routines().unbound().stream()
        : change.versions().filter(FunctionDescriptor.class::isInstance);
  }

  private boolean servesDomain(Descriptor object) {
    return object instanceof FunctionDescriptor
        && Lists.any(
            new Dependents(catalog).transitive(List.of(object)),
            DomainDescriptor.class::isInstance);
  }

  /// Returns whether a type or a collation is dropped, renamed or moved.
  private static boolean losesName(@Nullable Descriptor old, @Nullable Descriptor now) {
    return (old instanceof UserDefinedType || old instanceof CollationDescriptor)
        && (now == null || !ObjectName.of(old).equals(ObjectName.of(now)));
  }

  /// Describes a stored result that exists in both catalogs but would be computed differently in
  /// `other`; null if there is none. The references of both must have been recorded.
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
        Map<Integer, StoredResult> kept = new HashMap<>();
        StoredResult.of(same, other).forEach(each -> kept.put(each.id(), each));
        for (StoredResult each : StoredResult.of(table, catalog)) {
          StoredResult now = kept.get(each.id());
          if (now != null && !fingerprint(table, each).equals(theirs.fingerprint(same, now))) {
            return each.described();
          }
        }
      }
    }
    return null;
  }
}
