package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.FunctionParameter;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the function or procedure that `ALTER`, `DROP`, `COMMENT` or `GRANT` names. Immutable.
public record RoutineLookup(CatalogView view) {
  /// Returns the routine that a statement names.
  ///
  /// @throws SqlError 42883 if there is none, 42725 if there are several, 42809 if it is of another
  ///   kind
  public FunctionDescriptor find(ObjectRef object) {
    FunctionDescriptor found = lookUp(object);
    if (found == null) {
      throw missing(object);
    }
    return found;
  }

  /// Returns the error for the first nonexistent type in a routine's signature, or null if all
  /// types exist.
  public @Nullable SqlError missingType(ObjectRef object) {
    if (object instanceof ObjectRef.Routine(_, _, _, var parameters) && parameters != null) {
      for (FunctionParameter parameter : parameters) {
        TypeName type = parameter.type();
        if (parameter.mode() != FunctionParameter.Mode.OUT
            && !type.percentType()
            && view.type(type.name().parts()) == null) {
          return TypeBinder.missing(type);
        }
      }
    }
    return null;
  }

  /// Returns the routine, or null if it does not exist.
  public @Nullable FunctionDescriptor lookUp(ObjectRef object) {
    if (!(object
        instanceof ObjectRef.Routine(_, ObjectKind kind, QualifiedName name, var parameters))) {
      throw SqlError.unsupported("this kind of routine", object.at());
    }
    List<FunctionDescriptor> named =
        Lists.filter(
            view.visibleUserFunctions(name.parts()),
            each -> parameters == null ? isOf(kind, each) : has(each, parameters));
    if (named.size() > 1) {
      throw new SqlError(
              SqlState.AMBIGUOUS_FUNCTION,
              "%s name \"%s\" is not unique".formatted(word(kind), name.last()))
          .withHint(
              "Specify the argument list to select the %s unambiguously.".formatted(word(kind)));
    }
    if (!named.isEmpty() && !isOf(kind, named.getFirst())) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          (kind == ObjectKind.AGGREGATE ? "function %s is not an %s" : "%s is not a %s")
              .formatted(written(name, Objects.requireNonNull(parameters)), word(kind)));
    }
    return named.isEmpty() ? null : named.getFirst();
  }

  private static boolean isOf(ObjectKind kind, FunctionDescriptor function) {
    if (kind == ObjectKind.AGGREGATE) {
      return function.aggregate() != null;
    }
    return kind == ObjectKind.ROUTINE || function.procedure() == (kind == ObjectKind.PROCEDURE);
  }

  private static String word(ObjectKind kind) {
    return kind == ObjectKind.PROCEDURE
        ? "procedure"
        : kind == ObjectKind.AGGREGATE ? "aggregate" : "function";
  }

  /// A procedure may also be named by the types of all its parameters, without their modes.
  private boolean has(FunctionDescriptor function, List<FunctionParameter> parameters) {
    List<Integer> types = Lists.map(types(parameters), SqlType::declaredOid);
    return types.equals(function.argumentTypes())
        || (function.procedure()
            && parameters.stream().allMatch(each -> each.mode() == FunctionParameter.Mode.DEFAULT)
            && types.equals(Lists.map(function.parameters(), FunctionDescriptor.Parameter::type)));
  }

  private List<SqlType> types(List<FunctionParameter> parameters) {
    return parameters.stream()
        .filter(each -> each.mode() != FunctionParameter.Mode.OUT)
        .map(each -> new TypeBinder(view).bind(each.type()).type())
        .toList();
  }

  private String written(QualifiedName name, List<FunctionParameter> parameters) {
    return types(parameters).stream()
        .map(SqlType::toString)
        .collect(Collectors.joining(", ", String.join(".", name.parts()) + "(", ")"));
  }

  /// Returns the error for a routine that does not exist.
  public SqlError missing(ObjectRef object) {
    ObjectRef.Routine routine = (ObjectRef.Routine) object;
    String name = String.join(".", routine.name().parts());
    List<FunctionParameter> parameters = routine.parameters();
    List<String> parts = routine.name().parts();
    if (parts.size() == 2 && !view.hasSchema(parts.getFirst())) {
      return new SqlError(
          SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(parts.getFirst()));
    }
    return new SqlError(
        SqlState.UNDEFINED_FUNCTION,
        parameters == null
            ? "could not find a %s named \"%s\"".formatted(word(object.kind()), name)
            : "%s %s does not exist"
                .formatted(word(object.kind()), written(routine.name(), parameters)));
  }
}
