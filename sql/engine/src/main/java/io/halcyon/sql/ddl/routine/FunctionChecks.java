package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Language;
import io.halcyon.sql.catalog.FunctionDescriptor.Parameter;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.plpgsql.FunctionBodyParser;
import io.halcyon.sql.plpgsql.ShadowedVariables;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.settings.PlpgsqlSettings;
import io.halcyon.sql.settings.PlpgsqlSettings.Severity;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Validates a function definition, and that it may replace an existing one.
record FunctionChecks(CatalogEditor editor) {
  /// Validates a definition. The body is checked only for syntax. With `check_function_bodies` off,
  /// as during the restore of a dump, an error in the body is only a notice.
  void check(FunctionDescriptor function) {
    if (function.result() == Types.TRIGGER.oid() && function.language() == Language.SQL) {
      throw invalid("SQL functions cannot return type trigger");
    }
    if (function.result() == Types.TRIGGER.oid() && !function.parameters().isEmpty()) {
      throw invalid("trigger functions cannot have declared arguments");
    }
    if (function.language() == Language.SQL
        && function.argumentTypes().contains(Types.RECORD.oid())) {
      throw invalid("SQL functions cannot have arguments of type record");
    }
    requireDetermined(function, function.result());
    function.parameters().forEach(each -> requireDetermined(function, each.type()));
    Set<String> names = new HashSet<>();
    for (Parameter each : function.parameters()) {
      boolean apart = function.language() == Language.SQL && !each.mode().takes();
      if (!each.name().isEmpty() && !names.add((apart ? "out " : "in ") + each.name())) {
        throw invalid("parameter name \"%s\" used more than once".formatted(each.name()));
      }
    }
    try {
      Step.Block block = FunctionBodyParser.block(function);
      if (block != null) {
        PlpgsqlSyntaxChecker.check(block);
        checkShadowing(function, block);
      } else {
        requireResult(
            function,
            function.bound()
                ? Parser.storedScript(function.body())
                : Scripts.parse(function.body()).statements());
      }
    } catch (SqlError e) {
      if (!"off".equals(editor.session().services().settings().find("check_function_bodies"))) {
        throw e.withoutPosition();
      }
      editor.notice(
          "function \"%s\" will fail when it is called: %s"
              .formatted(function.name(), e.message()));
    }
  }

  private void checkShadowing(FunctionDescriptor function, Step.Block block) {
    SessionServices services = editor.session().services();
    Severity severity =
        PlpgsqlSettings.Check.SHADOWED_VARIABLES.severity(services.settings()::find);
    if (severity == Severity.NONE
        || "off".equals(services.settings().find("check_function_bodies"))) {
      return;
    }
    for (String name : ShadowedVariables.in(function, block)) {
      String message = "variable \"%s\" shadows a previously defined variable".formatted(name);
      if (severity == Severity.ERROR) {
        throw new SqlError(SqlState.DUPLICATE_ALIAS, message);
      }
      services.notices().send(new SqlError(SqlState.WARNING, message));
    }
  }

  /// Requires that the arguments of a call determine a polymorphic type.
  private void requireDetermined(FunctionDescriptor function, int oid) {
    SqlType type = editor.snapshot().type(oid);
    if (Polymorphism.isPolymorphic(type)
        && !Lists.any(
            function.argumentTypes(),
            each -> Polymorphism.determines(editor.snapshot().type(each), type))) {
      String inputs =
          Polymorphism.isRange(type)
              ? "anyrange or anymultirange"
              : Polymorphism.determines(Types.ANYELEMENT, type)
                  ? "anyelement, anyarray, anynonarray, anyenum, anyrange, or anymultirange"
                  : "anycompatible, anycompatiblearray, anycompatiblenonarray, anycompatiblerange, or anycompatiblemultirange";
      throw invalid("cannot determine result data type")
          .withDetail(
              "A result of type %s requires at least one input of type %s."
                  .formatted(type, inputs));
    }
  }

  private static void requireResult(FunctionDescriptor function, List<Statement> statements) {
    boolean mayGive =
        !statements.isEmpty()
            && (statements.getLast() instanceof Query
                || statements.getLast() instanceof DataStatement);
    if (!mayGive && function.result() != Types.VOID.oid()) {
      throw invalid("return type mismatch in function")
          .withDetail(
              "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
    }
  }

  /// Requires a replacement to keep the signature on which existing callers rely.
  void requireCompatibleSignature(FunctionDescriptor old, FunctionDescriptor made) {
    if (!old.kind().equals(made.kind())) {
      throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "cannot change routine kind")
          .withDetail(
              "\"%s\" is %s."
                  .formatted(
                      old.name(),
                      old.aggregate() == null ? "a " + old.kind() : "an aggregate function"));
    }
    // Releases up to 0.3.0 stored a domain over a composite type as that type.
    SqlType result = editor.snapshot().type(made.result());
    boolean sameResult =
        old.result() == made.result() || (result.isComposite() && old.result() == result.oid());
    if (!sameResult
        || old.rowsOf() != made.rowsOf()
        || old.returnsSet() != made.returnsSet()
        || (old.result() == Types.RECORD.oid() && !outputs(old).equals(outputs(made)))) {
      throw mustDrop(old, "cannot change return type of existing function");
    }
    List<Parameter> before = Lists.filter(old.parameters(), each -> each.mode().takes());
    List<Parameter> now = Lists.filter(made.parameters(), each -> each.mode().takes());
    for (int i = 0; i < before.size(); i++) {
      String name = before.get(i).name();
      if (!name.isEmpty() && !name.equals(now.get(i).name())) {
        throw mustDrop(old, "cannot change name of input parameter \"%s\"".formatted(name));
      }
      if (before.get(i).defaultText() != null && now.get(i).defaultText() == null) {
        throw mustDrop(old, "cannot remove parameter defaults from existing function");
      }
    }
  }

  private static List<String> outputs(FunctionDescriptor function) {
    return function.parameters().stream()
        .filter(each -> each.mode().gives())
        .map(each -> each.name() + " " + each.type())
        .toList();
  }

  private static SqlError mustDrop(FunctionDescriptor old, String message) {
    return invalid(message)
        .withHint("Use DROP %s first.".formatted(old.kind().toUpperCase(Locale.ROOT)));
  }

  static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_FUNCTION_DEFINITION, message);
  }
}
