package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.FunctionParameter;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleStatement.GrantTarget;
import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.bind.RoutineLookup;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DefaultPrivilege.Kind;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Resolves the objects that `GRANT` and `REVOKE` name.
record GrantTargets(CatalogView view) {
  /// One object of a statement.
  ///
  /// @param holder the object whose {@link Acl} has the privileges
  /// @param builtIn null unless the holder is the database of a built-in object
  record Target(Descriptor holder, Kind kind, String name, @Nullable BuiltInObject builtIn) {
    static Target of(Descriptor object) {
      return new Target(object, Objects.requireNonNull(Kind.of(object)), object.name(), null);
    }
  }

  List<Target> resolve(GrantTarget target) {
    List<Target> found = new ArrayList<>();
    for (ObjectRef object : target.objects()) {
      switch (object) {
        case ObjectRef.Routine routine -> found.add(routine(routine));
        case ObjectRef.Named(_, ObjectKind kind, QualifiedName name)
            when kind == ObjectKind.TYPE || kind == ObjectKind.DOMAIN ->
            found.add(type(name, kind == ObjectKind.DOMAIN));
        case ObjectRef.Named(_, _, QualifiedName name) ->
            found.addAll(Lists.map(named(target, name), Target::of));
        default -> throw unsupported(target);
      }
    }
    return found;
  }

  private List<? extends Descriptor> named(GrantTarget target, QualifiedName name) {
    CatalogSnapshot catalog = view.snapshot();
    return switch (target.kind()) {
      case "TABLE", "SEQUENCE" -> List.of(relation(name, target.kind().equals("SEQUENCE")));
      case "DATABASE" -> List.of(catalog.requireDatabase(name.last()));
      case "TABLESPACE" -> List.of(catalog.tablespaces().require(name.last()));
      case "SCHEMA" -> List.of(schema(catalog, name.last()));
      case "ALL TABLES IN SCHEMA" -> relations(name, false);
      case "ALL SEQUENCES IN SCHEMA" -> relations(name, true);
      case "ALL FUNCTIONS IN SCHEMA" -> routines(name, each -> !each.procedure());
      case "ALL PROCEDURES IN SCHEMA" -> routines(name, FunctionDescriptor::procedure);
      case "ALL ROUTINES IN SCHEMA" -> routines(name, _ -> true);
      default -> throw unsupported(target);
    };
  }

  static SqlError unsupported(GrantTarget target) {
    return SqlError.unsupported("privileges on " + target.kind(), target.at());
  }

  private Target routine(ObjectRef.Routine routine) {
    RoutineLookup lookup = new RoutineLookup(view);
    FunctionDescriptor own = lookup.lookUp(routine);
    if (own != null) {
      return Target.of(own);
    }
    List<Function> found = routine.kind() == ObjectKind.PROCEDURE ? List.of() : builtIn(routine);
    if (found.isEmpty()) {
      throw lookup.missing(routine);
    }
    if (found.size() > 1) {
      throw new SqlError(
              SqlState.AMBIGUOUS_FUNCTION,
              "function name \"%s\" is not unique".formatted(routine.name().last()))
          .withHint("Specify the argument list to select the function unambiguously.");
    }
    Function function = found.getFirst();
    if (!BuiltInObject.isImplemented(function)) {
      throw SqlError.unsupported("the function " + function.signature(), routine.at());
    }
    return new Target(
        view.snapshot().database(), Kind.FUNCTIONS, function.name(), BuiltInObject.of(function));
  }

  private List<Function> builtIn(ObjectRef.Routine routine) {
    List<String> name = routine.name().parts();
    List<Function> named = Catalog.BUILT_IN.functions(name);
    List<FunctionParameter> parameters = routine.parameters();
    if (name.size() > 1 && !view.hasSchema(name.get(name.size() - 2))) {
      return List.of();
    }
    // Dumps qualify an extension's overloads of a built-in function with the extension's schema.
    List<Function> candidates = named.isEmpty() ? Extension.overloads(name.getLast()) : named;
    if (parameters == null) {
      return candidates;
    }
    List<Integer> types =
        parameters.stream()
            .filter(each -> each.mode() != FunctionParameter.Mode.OUT)
            .map(each -> new TypeBinder(view).bind(each.type()).type().declaredOid())
            .toList();
    return Lists.filter(
        candidates, each -> Lists.map(each.arguments(), SqlType::declaredOid).equals(types));
  }

  private Target type(QualifiedName name, boolean domain) {
    List<String> parts = name.parts();
    if (parts.size() > 1 && !view.hasSchema(parts.get(parts.size() - 2))) {
      throw missingSchema(parts.get(parts.size() - 2));
    }
    SqlType type = view.type(parts);
    if (type == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "type \"%s\" does not exist".formatted(String.join(".", parts)));
    }
    int oid = type.declaredOid();
    if (type.domain() == null ? type.isArray() : DomainDescriptor.isArray(oid)) {
      throw new SqlError(SqlState.INVALID_GRANT_OPERATION, "cannot set privileges of array types")
          .withHint("Set the privileges of the element type instead.");
    }
    if (domain && type.domain() == null) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a domain".formatted(name.last()));
    }
    Descriptor definer = view.snapshot().definerOf(oid);
    return definer == null
        ? new Target(view.snapshot().database(), Kind.TYPES, name.last(), BuiltInObject.ofType(oid))
        : new Target(definer, Kind.TYPES, definer.name(), null);
  }

  private Descriptor relation(QualifiedName name, boolean sequence) {
    Relation found = view.find(name.parts());
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"%s\" does not exist".formatted(String.join(".", name.parts())),
          name.at());
    }
    if (sequence && !(found instanceof SequenceDescriptor)) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a sequence".formatted(name.last()), name.at());
    }
    return (Descriptor) found;
  }

  static SchemaDescriptor schema(CatalogSnapshot catalog, String name) {
    SchemaDescriptor found = catalog.schema(name);
    if (found == null) {
      throw missingSchema(name);
    }
    return found;
  }

  private static SqlError missingSchema(String name) {
    return new SqlError(
        SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(name));
  }

  private List<Descriptor> relations(QualifiedName schema, boolean sequences) {
    return Lists.filter(
        view.snapshot().inSchema(schema(view.snapshot(), schema.last()).id()),
        each -> each instanceof Relation && each instanceof SequenceDescriptor == sequences);
  }

  private List<FunctionDescriptor> routines(
      QualifiedName schema, Predicate<FunctionDescriptor> wanted) {
    int id = schema(view.snapshot(), schema.last()).id();
    return Lists.filter(
        view.snapshot().routines().all(), each -> each.schema() == id && wanted.test(each));
  }
}
