package io.halcyon.sql.function;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The signature of a function, aggregate or window function.
///
/// @param id PostgreSQL's OID
/// @param implementation the key of its kernel: PostgreSQL's internal name, shared by functions
///   whose types have the same representation
/// @param variadicElement the type of each variadic argument; null if it is not variadic
/// @param strict whether the result is NULL if any argument is
/// @param returnsSet whether it is set-returning
/// @param arguments types of the arguments
/// @param outputs the names and types of the result's fields, if it is a record
/// @param argumentNames for `name => value`; may be empty
/// @param defaults the defaults of the trailing arguments, as SQL
/// @param directArguments for an ordered-set aggregate, how many arguments precede `WITHIN GROUP`
/// @param steps the support functions of a user-defined aggregate; otherwise null
/// @param asciiOnly whether it is called with a collation that knows only ASCII letters
public record Function(
    int id,
    String name,
    Kind kind,
    String implementation,
    @Nullable SqlType variadicElement,
    boolean strict,
    boolean returnsSet,
    Volatility volatility,
    SqlType result,
    List<SqlType> arguments,
    List<Output> outputs,
    List<String> argumentNames,
    List<String> defaults,
    int directArguments,
    @Nullable Steps steps,
    boolean asciiOnly) {
  /// The functions that a user-defined aggregate calls.
  ///
  /// @param state may be polymorphic
  /// @param initial the initial state, as text; null for NULL
  public record Steps(
      Function transition, @Nullable Function finish, SqlType state, @Nullable String initial) {}

  /// The `implementation` of all user-defined functions, which the session executes.
  public static final String OF_USERS = "user";

  /// The suffix of an `implementation` that {@link #inDefault} has chosen.
  public static final String IN_DEFAULT = "_in_default";

  /// Returns a function that SQL cannot name. The binder lowers other syntax to such functions.
  ///
  /// @param strict whether the result is NULL if any argument is
  public static Function internal(
      String name,
      String implementation,
      boolean strict,
      Volatility volatility,
      List<SqlType> arguments) {
    return new Function(
        0,
        name,
        Kind.FUNCTION,
        implementation,
        null,
        strict,
        false,
        volatility,
        Types.ANY,
        arguments,
        List.of(),
        List.of(),
        List.of(),
        0,
        null);
  }

  /// The kind of routine, which determines how it is called.
  public enum Kind {
    FUNCTION,
    PROCEDURE,
    AGGREGATE,
    ORDERED_SET_AGGREGATE,
    HYPOTHETICAL_SET_AGGREGATE,
    WINDOW
  }

  /// PostgreSQL's volatility categories: for how long the same arguments give the same result.
  public enum Volatility {
    IMMUTABLE,
    STABLE,
    VOLATILE
  }

  /// Returns whether it depends on a setting, although PostgreSQL declares it immutable.
  public boolean readsSettings() {
    return implementation.equals("quote_ident");
  }

  /// A column of a result.
  public record Output(String name, SqlType type) {}

  public Function {
    arguments = List.copyOf(arguments);
    outputs = List.copyOf(outputs);
    argumentNames = List.copyOf(argumentNames);
    defaults = List.copyOf(defaults);
  }

  /// A function as it is declared.
  public Function(
      int id,
      String name,
      Kind kind,
      String implementation,
      @Nullable SqlType variadicElement,
      boolean strict,
      boolean returnsSet,
      Volatility volatility,
      SqlType result,
      List<SqlType> arguments,
      List<Output> outputs,
      List<String> argumentNames,
      List<String> defaults,
      int directArguments,
      @Nullable Steps steps) {
    this(
        id,
        name,
        kind,
        implementation,
        variadicElement,
        strict,
        returnsSet,
        volatility,
        result,
        arguments,
        outputs,
        argumentNames,
        defaults,
        directArguments,
        steps,
        false);
  }

  public Function forAsciiOnly() {
    return new Function(
        id,
        name,
        kind,
        implementation,
        variadicElement,
        strict,
        returnsSet,
        volatility,
        result,
        arguments,
        outputs,
        argumentNames,
        defaults,
        directArguments,
        steps,
        true);
  }

  /// Returns the function as a column's default calls it. Those that use a sequence then have
  /// kernels of their own, which need fewer privileges.
  public Function inDefault() {
    if (!List.of("nextval_oid", "currval_oid", "lastval").contains(implementation)) {
      return this;
    }
    return new Function(
        id,
        name,
        kind,
        implementation + IN_DEFAULT,
        variadicElement,
        strict,
        returnsSet,
        volatility,
        result,
        arguments,
        outputs,
        argumentNames,
        defaults,
        directArguments,
        steps,
        asciiOnly);
  }

  public boolean isOfUsers() {
    return implementation.equals(OF_USERS);
  }

  /// Returns the name by which rules match a built-in function. It is empty for a user-defined
  /// function, which may have the same name.
  public String builtInName() {
    return isOfUsers() ? "" : name;
  }

  public boolean hasVolatileSteps() {
    return steps != null
        && (steps.transition.volatility == Volatility.VOLATILE
            || (steps.finish != null && steps.finish.volatility == Volatility.VOLATILE));
  }

  public boolean isAggregate() {
    return switch (kind) {
      case AGGREGATE, ORDERED_SET_AGGREGATE, HYPOTHETICAL_SET_AGGREGATE -> true;
      case FUNCTION, PROCEDURE, WINDOW -> false;
    };
  }

  /// Returns the signature for messages: `sum(integer)`.
  public String signature() {
    return name + Signatures.list(arguments);
  }
}
