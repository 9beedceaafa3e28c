package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.function.UserCasts;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The {@link CustomObject}s of one catalog version, indexed for the binder. Thread-safe.
public final class CustomObjects implements UserCasts {
  private final CatalogSnapshot catalog;
  private final List<OperatorDescriptor> operators;
  private final Map<List<Integer>, CastDescriptor> casts = new LinkedHashMap<>();
  private final List<CustomObject> searchObjects = new ArrayList<>();
  private final Map<Integer, List<CustomObject>> byFunction = new ConcurrentHashMap<>();
  final Map<Integer, Configuration> compiled = new ConcurrentHashMap<>();

  CustomObjects(CatalogSnapshot catalog) {
    this.catalog = catalog;
    this.operators = catalog.ofKind(OperatorDescriptor.class);
    catalog.ofKind(CastDescriptor.class).forEach(each -> casts.put(each.types(), each));
    searchObjects.addAll(catalog.ofKind(SearchConfigurationDescriptor.class));
    searchObjects.addAll(catalog.ofKind(SearchDictionaryDescriptor.class));
  }

  static String typeName(int oid, CatalogSnapshot catalog) {
    return catalog.find(oid) instanceof DomainDescriptor domain
        ? domain.name()
        : String.valueOf(catalog.findType(oid));
  }

  public List<OperatorDescriptor> operators() {
    return operators;
  }

  public List<OperatorDescriptor> operators(int schema, String symbol) {
    return CatalogSnapshot.only(
        OperatorDescriptor.class, catalog.holders(new ObjectName(schema, symbol)));
  }

  public List<CastDescriptor> casts() {
    return List.copyOf(casts.values());
  }

  public boolean hasOperatorsOrCasts() {
    return !operators.isEmpty() || !casts.isEmpty();
  }

  List<CustomObject> searchObjects() {
    return List.copyOf(searchObjects);
  }

  public boolean hasSearchObjects() {
    return !searchObjects.isEmpty();
  }

  public List<CustomObject> all() {
    List<CustomObject> all = new ArrayList<>(operators);
    all.addAll(casts.values());
    all.addAll(searchObjects);
    return all;
  }

  public @Nullable CastDescriptor cast(int source, int target) {
    return casts.isEmpty() ? null : casts.get(List.of(source, target));
  }

  @Override
  public @Nullable Defined find(SqlType source, SqlType target) {
    CastDescriptor cast = cast(source.oid(), target.oid());
    if (cast == null) {
      return null;
    }
    Function function = function(cast.function());
    return new Defined(
        cast.id(),
        cast.context(),
        function == null ? new Casts.Pathway.InputOutput() : new Casts.Pathway.Call(function));
  }

  /// Returns a built-in or user-defined function; null for the id 0.
  public @Nullable Function function(int id) {
    return id < CatalogSnapshot.FIRST_USER_ID
        ? Functions.find(id)
        : catalog.routines().of(id).signature();
  }

  /// Returns whether an object may take a name, in a function's body, from another object. The body
  /// may run with privileges that the object's owner lacks.
  public boolean isTrustedIn(FunctionDescriptor caller, Descriptor object) {
    RoleDescriptor owner = catalog.owner(object.id());
    return owner.is(RoleDescriptor.Attribute.SUPERUSER)
        || owner.id() == catalog.owner(caller.id()).id();
  }

  /// Returns the user-defined functions of some operators and casts.
  List<FunctionDescriptor> functionsOf(List<? extends CustomObject> objects) {
    return CatalogSnapshot.only(
        FunctionDescriptor.class,
        objects.stream()
            .flatMap(each -> each.needs().stream())
            .flatMap(id -> Stream.ofNullable(catalog.find(id)))
            .toList());
  }

  /// Returns the objects that the names in a function's body may resolve to when it runs.
  List<CustomObject> usedBy(FunctionDescriptor function) {
    if (!hasOperatorsOrCasts() && searchObjects.isEmpty()) {
      return List.of();
    }
    return byFunction.computeIfAbsent(function.id(), _ -> search(function));
  }

  private List<CustomObject> search(FunctionDescriptor function) {
    UnboundNames names = UnboundNames.of(function, catalog);
    List<SqlType> types = new ArrayList<>(signatureOf(function));
    for (String name : names.names()) {
      for (Descriptor named : catalog.lookUp(Lookup.UNQUALIFIED_NAME, name)) {
        if (named.name().equals(name)) {
          types.addAll(
              named instanceof FunctionDescriptor callee
                  ? signatureOf(callee)
                  : List.of(catalog.type(named.id())));
        }
      }
    }
    Predicate<Descriptor> hasType = occurringIn(types).or(type -> names.hasType(type.name()));
    List<CustomObject> used = new ArrayList<>();
    for (CustomObject each : searchObjects) {
      if (names.hasInString(each.name())
          || (names.computesConfiguration() && each instanceof SearchConfigurationDescriptor)) {
        used.add(each);
      }
    }
    for (OperatorDescriptor operator : operators) {
      boolean overloads = !Operators.named(operator.name(), operator.left() == 0).isEmpty();
      if (names.hasOperator(operator) && (!overloads || mayApply(operator, hasType))) {
        used.add(operator);
      }
    }
    for (CastDescriptor cast : casts.values()) {
      // An implicit cast may select another operator for values of its source type.
      boolean redirects =
          cast.context() == Cast.Context.IMPLICIT && cast.source() >= CatalogSnapshot.FIRST_USER_ID;
      if ((cast.function() != 0 || redirects) && mayApply(cast, hasType)) {
        used.add(cast);
      }
    }
    return used;
  }

  /// Returns the types of a function's parameters and result.
  List<SqlType> signatureOf(FunctionDescriptor function) {
    return Lists.map(Dependencies.userTypes(function), catalog::type);
  }

  /// Returns a test whether a type is among some types or their members. It judges by name, so the
  /// given types may be those of a backup.
  static Predicate<Descriptor> occurringIn(List<SqlType> types) {
    Set<String> names = new HashSet<>();
    for (SqlType type : types) {
      for (SqlType member : type.withMembers()) {
        names.add(member.name());
        if (member.domain() != null) {
          names.add(member.domain().name());
        }
      }
    }
    return type -> names.contains(type.name()) || names.contains("_" + type.name());
  }

  /// Returns whether an operator or cast has only built-in types, or a user-defined type that
  /// occurs.
  boolean mayApply(CustomObject object, Predicate<Descriptor> occurs) {
    List<Descriptor> types = typesOf(object);
    return types.isEmpty() || Lists.any(types, occurs);
  }

  /// Returns the user-defined types and the relations that define an object's operand types.
  public List<Descriptor> typesOf(CustomObject object) {
    return object.types().stream().flatMap(oid -> Stream.ofNullable(definitionOf(oid))).toList();
  }

  /// Returns the user-defined type or the relation that defines a type; null if it is built in.
  @Nullable Descriptor definitionOf(int oid) {
    int relation = RowTypes.relation(oid);
    return relation == 0 ? catalog.definitionOf(oid) : catalog.find(relation);
  }

  /// Returns a fingerprint of an object's name and definition. It contains no ids.
  String meaning(CustomObject object) {
    return catalog.schemaName(object.namespace())
        + " "
        + object.described(catalog)
        + " "
        + definition(object);
  }

  /// Returns a fingerprint of what determines an object's results. It contains no ids.
  String definition(CustomObject object) {
    return switch (object) {
      case SearchConfigurationDescriptor configuration ->
          new SearchObjects(catalog, List.of()).compiled(configuration.id()).encoded();
      case SearchDictionaryDescriptor dictionary -> dictionary.compiled().toString();
      case OperatorDescriptor operator -> functionName(operator.function());
      case CastDescriptor cast -> functionName(cast.function()) + " " + cast.context();
    };
  }

  private String functionName(int id) {
    return catalog.find(id) instanceof FunctionDescriptor own
        ? catalog.schemaName(own.schema()) + "." + own.name()
        : Integer.toString(id);
  }
}
