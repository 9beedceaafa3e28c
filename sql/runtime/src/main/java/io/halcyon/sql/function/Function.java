package io.halcyon.sql.function;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A function, aggregate or window function: its signature.
///
/// @param id PostgreSQL's OID
/// @param implementation the name under which kernels know it: PostgreSQL's internal name, which
///   functions that differ only in types of one representation share
/// @param variadicElement type of each further argument; null if there are none
/// @param strict whether the result is NULL if any argument is
/// @param returnsSet whether it returns rows
/// @param arguments types of the arguments
/// @param outputs names and types of what it returns, where that is a record
/// @param argumentNames for `name => value`; may be empty
/// @param defaults what stands for the last arguments where they are left out, as SQL
/// @param directArguments of an ordered-set aggregate: how many precede `WITHIN GROUP`
/// @param steps of a user-defined aggregate; else null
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
    @Nullable Steps steps) {
  /// The functions that a user-defined aggregate calls.
  ///
  /// @param state may be polymorphic
  /// @param initial the first state, as text; null for NULL
  public record Steps(
      Function transition, @Nullable Function finish, SqlType state, @Nullable String initial) {}

  /// The implementation of all that users have made: their session runs them.
  public static final String OF_USERS = "user";

  /// Returns a function that SQL cannot name, for what the binder makes of other forms.
  ///
  /// @param strict whether it is NULL where an argument is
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

  /// What can be called how.
  public enum Kind {
    FUNCTION,
    PROCEDURE,
    AGGREGATE,
    ORDERED_SET_AGGREGATE,
    HYPOTHETICAL_SET_AGGREGATE,
    WINDOW
  }

  /// How long the same arguments give the same result.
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

  public boolean isOfUsers() {
    return implementation.equals(OF_USERS);
  }

  /// Returns the name by which rules know a built-in function; empty for a user's, which may share
  /// it.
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

  /// Returns how it is named in messages: `sum(integer)`.
  public String signature() {
    return name + Signatures.list(arguments);
  }
}
