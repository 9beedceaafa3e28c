package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.FunctionParameter;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;

/// Executes `CREATE CAST`.
record CastDdlExecutor(CatalogEditor editor) {
  String create(ObjectStatement.CreateCast create) {
    SqlType source = type(create.cast().from());
    SqlType target = type(create.cast().to());
    requireCastable(source, "source");
    requireCastable(target, "target");
    requireOwner(source, target);
    ObjectRef.Routine named = create.function();
    if (named == null && !create.inOut()) {
      throw SqlError.unsupported("CREATE CAST WITHOUT FUNCTION").withHint("Use WITH INOUT.");
    }
    Function function = named == null ? null : function(named, source, target);
    if (source.declaredOid() == target.declaredOid()) {
      throw function == null || function.arguments().size() == 1
          ? invalid("source data type and target data type are the same")
          : SqlError.unsupported("a user-defined cast that applies a type modifier");
    }
    if ((source.domain() == null && target.domain() == null && Casts.find(source, target) != null)
        || editor.snapshot().customObjects().cast(source.declaredOid(), target.declaredOid())
            != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "cast from type %s to type %s already exists".formatted(source, target));
    }
    new CustomObjectEditor(editor)
        .put(
            new CastDescriptor(
                editor.newId(),
                editor.snapshot().database().id(),
                source.declaredOid(),
                target.declaredOid(),
                function == null ? 0 : function.id(),
                Cast.Context.valueOf(create.context().name()),
                null));
    return "CREATE CAST";
  }

  private SqlType type(TypeName name) {
    return new TypeBinder(editor.view()).bind(name).type();
  }

  private void requireCastable(SqlType type, String side) {
    if (type.kind() == SqlType.Kind.PSEUDO || type.equals(Types.UNKNOWN)) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "%s data type %s is a pseudo-type".formatted(side, type));
    }
    if (type.domain() != null) {
      String ignored = "cast will be ignored because the %s data type is a domain".formatted(side);
      editor.session().services().notices().send(new SqlError(SqlState.WARNING, ignored));
    }
  }

  private void requireOwner(SqlType source, SqlType target) {
    if (!owns(source) && !owns(target)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "must be owner of type %s or type %s".formatted(source, target));
    }
  }

  private boolean owns(SqlType type) {
    UserDefinedType own = editor.snapshot().definitionOf(type.declaredOid());
    int id = own == null ? RowTypes.relation(type.declaredOid()) : own.id();
    PrivilegeChecker user = editor.privilegeChecker();
    return user.isSuperuser() || (id != 0 && user.owns(id));
  }

  private Function function(ObjectRef.Routine named, SqlType source, SqlType target) {
    List<FunctionParameter> parameters = named.parameters();
    Function function =
        new CustomObjectEditor(editor)
            .function(
                named.name(),
                parameters == null
                    ? null
                    : parameters.stream()
                        .filter(each -> each.mode() != FunctionParameter.Mode.OUT)
                        .map(each -> type(each.type()))
                        .toList());
    List<SqlType> arguments = function.arguments();
    if (arguments.isEmpty() || arguments.size() > 3) {
      throw invalid("cast function must take one to three arguments");
    }
    boolean ofEnum =
        arguments.getFirst().name().equals("anyenum") && source.kind() == SqlType.Kind.ENUM;
    if (!ofEnum && !Casts.binaryCoercible(source, arguments.getFirst())) {
      throw invalid(
          "argument of cast function must match or be binary-coercible from source data type");
    }
    if (arguments.size() > 1 && !arguments.get(1).equals(Types.INT4)) {
      throw invalid("second argument of cast function must be type integer");
    }
    if (arguments.size() > 2 && !arguments.get(2).equals(Types.BOOL)) {
      throw invalid("third argument of cast function must be type boolean");
    }
    if (!Casts.isBinaryCoercible(function.result(), target)) {
      throw invalid(
          "return data type of cast function must match or be binary-coercible to target data type");
    }
    return function;
  }

  /// Returns a cast that the user may change.
  CastDescriptor find(ObjectRef.Cast reference) {
    SqlType source = type(reference.from());
    SqlType target = type(reference.to());
    CastDescriptor found =
        editor.snapshot().customObjects().cast(source.declaredOid(), target.declaredOid());
    String described = "cast from type %s to type %s".formatted(source, target);
    if (found == null) {
      throw Casts.find(source, target) == null
          ? new SqlError(SqlState.UNDEFINED_OBJECT, described + " does not exist")
          : CustomObjectEditor.builtIn(described);
    }
    requireOwner(source, target);
    return found;
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_OBJECT_DEFINITION, message);
  }
}
