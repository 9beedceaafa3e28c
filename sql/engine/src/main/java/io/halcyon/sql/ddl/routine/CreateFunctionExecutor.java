package io.halcyon.sql.ddl.routine;

import static io.halcyon.sql.ddl.routine.FunctionChecks.invalid;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.FunctionParameter;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionBodySummary;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Language;
import io.halcyon.sql.catalog.FunctionDescriptor.Mode;
import io.halcyon.sql.catalog.FunctionDescriptor.Parameter;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.RelationSchemas;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.reference.TextResolver;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE FUNCTION` and `CREATE PROCEDURE` (docs/adr/0072).
public record CreateFunctionExecutor(CatalogEditor editor, RoutineStatement.CreateFunction create) {
  private static final int PARAMETERS_MAX = 100;

  /// @param rowsOf the id of the relation whose row type is returned; 0 for none
  private record Result(int type, int rowsOf) {}

  public String run() {
    SchemaDescriptor place = new RelationSchemas(editor).schemaForRoutine(create.name());
    String name = create.name().last();
    List<Parameter> parameters = parameters();
    List<Integer> types =
        parameters.stream().filter(each -> each.mode().takes()).map(Parameter::type).toList();
    FunctionDescriptor old = editor.snapshot().routines().find(place.id(), name, types);
    if (old != null && !create.orReplace()) {
      throw new SqlError(
          SqlState.DUPLICATE_FUNCTION,
          "function \"%s\" already exists with same argument types".formatted(name));
    }
    FunctionDescriptor created = buildDescriptor(old, place, parameters);
    new FunctionChecks(editor).check(created);
    if (old != null) {
      new FunctionChecks(editor).requireCompatibleSignature(old, created);
    }
    editor.put(created);
    return create.procedure() ? "CREATE PROCEDURE" : "CREATE FUNCTION";
  }

  static boolean isBuiltIn(String name) {
    return !Catalog.BUILT_IN.functions(List.of(name)).isEmpty();
  }

  private FunctionDescriptor buildDescriptor(
      @Nullable FunctionDescriptor old, SchemaDescriptor place, List<Parameter> parameters) {
    FunctionAttributes attributes =
        new FunctionAttributes(editor, create.attributes(), null, create.procedure());
    String written = body(attributes);
    Result result = result(parameters);
    Language language = language(attributes);
    StandardBody.Stored body =
        create.body() == null
            ? new StandardBody.Stored(written, false)
            : new StandardBody(editor, create, place, parameters).stored(old);
    FunctionBodySummary summary = FunctionBodySummary.of(body.text());
    TypeName returns = create.returns();
    boolean returnsSet = !create.returnsTable().isEmpty() || (returns != null && returns.setOf());
    return new FunctionDescriptor(
        old == null ? editor.newId() : old.id(),
        place.id(),
        create.name().last(),
        parameters,
        result.type(),
        result.rowsOf(),
        returnsSet,
        language,
        body.text(),
        attributes.volatility,
        attributes.strict,
        attributes.settings,
        summary.reach(),
        summary.calls(),
        old == null ? null : old.comment(),
        create.procedure(),
        attributes.definer,
        old != null && old.restricted(),
        isBuiltIn(create.name().last()),
        null,
        body.bound(),
        attributes.hints(returnsSet));
  }

  private Language language(FunctionAttributes attributes) {
    String language =
        attributes.language == null && create.body() != null ? "sql" : attributes.language;
    if (create.body() != null && !"sql".equals(language)) {
      throw invalid("inline SQL function body only valid for language SQL");
    }
    return switch (language) {
      case null -> throw invalid("no language specified");
      case "sql" -> Language.SQL;
      case "plpgsql" -> Language.PLPGSQL;
      default ->
          throw SqlError.unsupported("language \"%s\"".formatted(language))
              .withHint("Supported languages are sql and plpgsql.");
    };
  }

  /// Returns the text of the body as it was written.
  private String body(FunctionAttributes attributes) {
    if ((attributes.body == null) == (create.body() == null)) {
      throw invalid(
          create.body() == null
              ? "no function body specified"
              : "duplicate function body specified");
    }
    return create.body() == null
        ? Objects.requireNonNull(attributes.body)
        : StandardBody.text(create.body());
  }

  List<Parameter> parameters() {
    List<Parameter> all = new ArrayList<>();
    for (FunctionParameter written : create.parameters()) {
      Mode mode =
          written.mode() == FunctionParameter.Mode.DEFAULT
              ? Mode.IN
              : Mode.valueOf(written.mode().name());
      SqlType type = type(written.type());
      Parameter before =
          all.stream().filter(each -> each.mode().takes()).reduce((_, last) -> last).orElse(null);
      if (mode == Mode.VARIADIC && Routines.elementOf(type) == null) {
        throw invalid("VARIADIC parameter must be an array");
      }
      if (create.procedure()
          && mode == Mode.OUT
          && before != null
          && before.mode() == Mode.VARIADIC) {
        throw invalid("VARIADIC parameter must be the last parameter");
      }
      if (create.procedure()
          && mode == Mode.OUT
          && before != null
          && before.defaultText() != null) {
        throw invalid("procedure OUT parameters cannot appear after one with a default value");
      }
      if (mode.takes() && before != null && before.mode() == Mode.VARIADIC) {
        throw invalid("VARIADIC parameter must be the last input parameter");
      }
      if (mode.takes()
          && before != null
          && before.defaultText() != null
          && written.defaultValue() == null) {
        throw invalid("input parameters after one with a default value must also have defaults");
      }
      all.add(
          new Parameter(
              Objects.requireNonNullElse(written.name(), ""),
              mode,
              type.declaredOid(),
              defaultOf(written, mode, type)));
    }
    if (!create.returnsTable().isEmpty() && Lists.any(all, each -> each.mode().gives())) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "OUT and INOUT arguments aren't allowed in TABLE functions");
    }
    create
        .returnsTable()
        .forEach(column ->
            all.add(
                new Parameter(column.name(), Mode.TABLE, type(column.type()).declaredOid(), null)));
    if (all.size() > PARAMETERS_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_ARGUMENTS,
          "functions cannot have more than %d arguments".formatted(PARAMETERS_MAX));
    }
    return all;
  }

  private @Nullable String defaultOf(FunctionParameter written, Mode mode, SqlType type) {
    Expression value = written.defaultValue();
    if (value == null) {
      return null;
    }
    if (!mode.takes()) {
      throw invalid("only input parameters can have default values");
    }
    if (Polymorphism.isPolymorphic(type)) {
      throw SqlError.unsupported("a default of a polymorphic parameter", value.at());
    }
    RowExpressions expressions = RowExpressions.over(editor.view(), editor.session(), null);
    BoundExpression bound =
        expressions.assigned(value, Objects.requireNonNullElse(written.name(), ""), type, -1);
    // The default is bound for each call that omits the argument, so binding could recurse forever.
    if (!UserCalls.in(List.of(bound)).isEmpty()) {
      throw SqlError.unsupported(
          "a user-defined function in the default of a parameter", value.at());
    }
    Expression typed =
        expressions.bind(value).type().equals(type)
            ? value
            : new Expression.Cast(
                value.at(),
                value,
                Scripts.typeName(DdlDeparser.typeName(type, List.of(), editor.snapshot())));
    StoredSql.requireNoSubquery(bound, "DEFAULT expression");
    return TextResolver.expression(
        typed,
        editor.view(),
        (names, each) -> {
          var _ = RowExpressions.over(names, editor.session(), null).assigned(each, "", type, -1);
        });
  }

  private SqlType type(TypeName name) {
    SqlType type = new TypeBinder(editor.view()).bind(name).type();
    boolean polymorphic = Polymorphism.isSupported(type) && !create.procedure();
    if ((type.category() == 'P' && !type.isRow() && !polymorphic) || type.equals(Types.UNKNOWN)) {
      throw SqlError.unsupported(
          "the type %s in the signature of a function".formatted(type), name.at());
    }
    return type;
  }

  private boolean isRelation(TypeName name) {
    List<String> parts = name.name().parts();
    SqlType type = editor.view().type(parts);
    return !name.percentType()
        && (type == null || RowTypes.relation(type.oid()) != 0)
        && editor.view().find(parts) != null;
  }

  private Result result(List<Parameter> parameters) {
    List<Parameter> outputs = Lists.filter(parameters, each -> each.mode().gives());
    TypeName returns = create.returns();
    if (!outputs.isEmpty()) {
      int type = outputs.size() == 1 ? outputs.getFirst().type() : Types.RECORD.oid();
      if (returns != null
          && new TypeBinder(editor.view()).bind(returns).type().declaredOid() != type) {
        throw invalid(
            "function result type must be %s because of OUT parameters"
                .formatted(editor.snapshot().type(type)));
      }
      return new Result(type, 0);
    }
    if (create.procedure()) {
      return new Result(Types.VOID.oid(), 0);
    }
    if (returns == null) {
      throw invalid("function result type must be specified");
    }
    if (isRelation(returns) && returns.arrayBounds().isEmpty()) {
      Relation relation = Objects.requireNonNull(editor.view().find(returns.name().parts()));
      if (SchemaDescriptor.isTemporary((Descriptor) relation)) {
        throw SqlError.unsupported(
            "a function that returns rows of a temporary table", returns.at());
      }
      return new Result(Types.RECORD.oid(), relation.id());
    }
    SqlType type = new TypeBinder(editor.view()).bind(returns).type();
    boolean special = (type.equals(Types.VOID) || type.equals(Types.TRIGGER)) && !returns.setOf();
    return new Result(
        special || type.isComposite() ? type.declaredOid() : type(returns).declaredOid(), 0);
  }
}
