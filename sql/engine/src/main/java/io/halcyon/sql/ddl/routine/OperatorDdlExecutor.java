package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CustomResolver;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.OperatorDescriptor.Hints;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.text.scalar.BooleanText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE` and `ALTER OPERATOR`.
record OperatorDdlExecutor(CatalogEditor editor) {
  private static final List<String> ATTRIBUTES =
      List.of(
          "function procedure leftarg rightarg commutator negator restrict join hashes merges"
              .split(" ", -1));

  String create(ObjectStatement.CreateOperator create) {
    int schema = schemaForNew(create.name());
    Map<String, Option> options = new HashMap<>();
    for (Option each : create.options()) {
      String name = each.name().matches("sort[12]|[lg]tcmp") ? "merges" : each.name();
      if (!ATTRIBUTES.contains(name)) {
        editor.session().services().notices().send(new SqlError(SqlState.WARNING, unknown(each)));
      }
      options.put(name.equals("procedure") ? "function" : name, each);
    }
    Option named = options.get("function");
    if (named == null) {
      throw invalid("operator function must be specified");
    }
    List<SqlType> types =
        Stream.of("leftarg", "rightarg")
            .flatMap(name -> Stream.ofNullable(options.get(name)))
            .map(each -> type(OptionText.name(each)))
            .toList();
    if (types.isEmpty()) {
      throw invalid("operator argument types must be specified");
    }
    if (!options.containsKey("rightarg")) {
      throw invalid("operator right argument type must be specified")
          .withDetail("Postfix operators are not supported.");
    }
    CustomObjectEditor objects = new CustomObjectEditor(editor);
    Function function = objects.function(OptionText.name(named).name(), types);
    int left = types.size() == 1 ? 0 : types.getFirst().declaredOid();
    int right = types.getLast().declaredOid();
    String symbol = create.name().symbol();
    OperatorDescriptor shell =
        exact(editor.snapshot().customObjects().operators(schema, symbol), left, right);
    if (shell != null && shell.function() != 0) {
      throw new SqlError(
          SqlState.DUPLICATE_FUNCTION, "operator %s already exists".formatted(symbol));
    }
    Hints hints =
        new Hints(
            estimator(options.get("restrict"), 4),
            estimator(options.get("join"), 5),
            isSet(options.get("hashes")),
            isSet(options.get("merges")));
    OperatorDescriptor created =
        new OperatorDescriptor(
            shell == null ? editor.newId() : shell.id(),
            schema,
            symbol,
            left,
            right,
            function.id(),
            0,
            0,
            hints,
            null);
    requireFitting(created, options.containsKey("commutator"), options.containsKey("negator"));
    editor.put(created);
    editor.put(
        created.linked(
            link(created, options.get("commutator"), true),
            link(created, options.get("negator"), false)));
    return "CREATE OPERATOR";
  }

  private int schemaForNew(OperatorName name) {
    List<String> parts = new ArrayList<>(name.schema());
    parts.add(name.symbol());
    return editor.view().schemaForNew(parts).id();
  }

  private static String unknown(Option option) {
    return "operator attribute \"%s\" not recognized".formatted(option.name());
  }

  private SqlType type(TypeName name) {
    if (name.setOf()) {
      throw invalid("SETOF type not allowed for operator argument");
    }
    return new TypeBinder(editor.view()).bind(name).type();
  }

  private static boolean isSet(@Nullable Option option) {
    return option != null
        && (!option.name().matches("hashes|merges") || BooleanText.read(OptionText.of(option)));
  }

  private static int estimator(@Nullable Option option, int arguments) {
    if (option == null || option.value() == null || option.value() instanceof Option.Word) {
      return 0;
    }
    String name = OptionText.name(option).name().last();
    return SupportFunctions.orCallable(name).stream()
        .filter(each -> each.arguments().size() == arguments && each.result().equals(Types.FLOAT8))
        .findAny()
        .orElseThrow(() ->
            new SqlError(
                SqlState.UNDEFINED_FUNCTION,
                "function %s(internal, oid, internal, %s) does not exist"
                    .formatted(name, arguments == 4 ? "integer" : "smallint, internal")))
        .id();
  }

  private void requireFitting(OperatorDescriptor operator, boolean commutes, boolean negates) {
    Hints hints = operator.hints();
    String joining =
        hints.join() != 0
            ? "have join selectivity"
            : hints.merges() ? "merge join" : hints.hashes() ? "hash" : null;
    String binary = commutes ? "have commutators" : joining;
    if (operator.left() == 0 && binary != null) {
      throw invalid("only binary operators can " + binary);
    }
    String bool =
        negates
            ? "have negators"
            : hints.restrict() != 0 ? "have restriction selectivity" : joining;
    Function function = editor.snapshot().customObjects().function(operator.function());
    if (bool != null && (function == null || !function.result().equals(Types.BOOL))) {
      throw invalid("only boolean operators can " + bool);
    }
  }

  /// Returns the id of a commutator or negator, and links it back. It becomes a shell if it does
  /// not exist yet.
  private int link(OperatorDescriptor from, @Nullable Option option, boolean commutator) {
    if (option == null) {
      return 0;
    }
    OperatorName name =
        switch (option.value()) {
          case Option.OperatorValue(OperatorName given) -> given;
          case Option.Text(String symbol) when symbol.matches("[-+*/<>=~!@#%^&|`?]{1,63}") ->
              OperatorName.of(symbol);
          case null, default ->
              throw new SqlError(
                  SqlState.SYNTAX_ERROR,
                  "argument of %s must be an operator".formatted(option.name()),
                  option.at());
        };
    int left = commutator ? from.right() : from.left();
    int right = commutator ? from.left() : from.right();
    OperatorDescriptor other = lookUp(name, left, right);
    if (other == null) {
      Operator builtIn = builtIn(name, left, right);
      if (builtIn != null) {
        if (!editor.privilegeChecker().isSuperuser()) {
          throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE, "must be owner of operator " + name.symbol());
        }
        return builtIn.id();
      }
      other =
          new OperatorDescriptor(
              editor.newId(),
              schemaForNew(name),
              name.symbol(),
              left,
              right,
              0,
              0,
              0,
              Hints.NONE,
              null);
      new CustomObjectEditor(editor).requireFree(other, SqlState.DUPLICATE_OBJECT);
      editor.put(other);
    } else if (other.id() == from.id()) {
      if (!commutator) {
        throw invalid("operator cannot be its own negator or sort operator");
      }
      return from.id();
    }
    editor.put(
        other.linked(
            commutator && other.commutator() == 0 ? from.id() : other.commutator(),
            !commutator && other.negator() == 0 ? from.id() : other.negator()));
    return other.id();
  }

  private static @Nullable OperatorDescriptor exact(
      List<OperatorDescriptor> all, int left, int right) {
    return all.stream()
        .filter(each -> each.left() == left && each.right() == right)
        .findFirst()
        .orElse(null);
  }

  private @Nullable OperatorDescriptor lookUp(OperatorName name, int left, int right) {
    return exact(CustomResolver.named(editor.view(), name.schema(), name.symbol()), left, right);
  }

  private @Nullable Operator builtIn(OperatorName name, int left, int right) {
    return editor.view().operators(name.schema(), name.symbol(), left == 0).stream()
        .filter(each ->
            (each.left() == null || each.left().oid() == left) && each.right().oid() == right)
        .findFirst()
        .orElse(null);
  }

  OperatorDescriptor find(ObjectRef.Operator reference) {
    if (reference.right() == null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "postfix operators are not supported");
    }
    SqlType left = reference.left() == null ? null : type(reference.left());
    SqlType right = type(reference.right());
    int leftOid = left == null ? 0 : left.declaredOid();
    OperatorName name = reference.operator();
    OperatorDescriptor found = lookUp(name, leftOid, right.declaredOid());
    if (found != null) {
      return found;
    }
    String written =
        (left == null ? "" : left + " ")
            + name.schema().stream().map(part -> part + ".").collect(Collectors.joining())
            + name.symbol()
            + " "
            + right;
    throw builtIn(name, leftOid, right.declaredOid()) == null
        ? new SqlError(SqlState.UNDEFINED_FUNCTION, "operator does not exist: " + written)
        : CustomObjectEditor.builtIn("operator " + written);
  }

  String alter(ObjectStatement.AlterOperator alter) {
    OperatorDescriptor old = find(alter.operator());
    editor.privilegeChecker().requireOwner(old.id());
    int restrict = old.hints().restrict();
    int join = old.hints().join();
    for (Option each : alter.options()) {
      switch (each.name()) {
        case "restrict" -> restrict = estimator(each, 4);
        case "join" -> join = estimator(each, 5);
        default ->
            throw new SqlError(
                SqlState.SYNTAX_ERROR,
                ATTRIBUTES.contains(each.name())
                    ? "operator attribute \"%s\" cannot be changed".formatted(each.name())
                    : unknown(each));
      }
    }
    OperatorDescriptor changed =
        old.hinted(new Hints(restrict, join, old.hints().hashes(), old.hints().merges()));
    requireFitting(changed, false, false);
    editor.put(changed);
    return "ALTER OPERATOR";
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_FUNCTION_DEFINITION, message);
  }
}
