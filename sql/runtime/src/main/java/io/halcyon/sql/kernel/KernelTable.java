package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The function implementations, keyed by PostgreSQL's internal names. Filled once, then read-only.
public final class KernelTable {
  private final Map<String, Kernel> kernels = new HashMap<>();
  private final Map<String, RowFunction> functions = new HashMap<>();
  private final Map<String, RowFunction.Typed> typed = new HashMap<>();
  private final Map<String, Function<SqlType, RowFunction.Rows>> sets = new HashMap<>();

  KernelTable() {}

  @Nullable Kernel kernel(String name) {
    return kernels.get(name);
  }

  @Nullable RowFunction function(String name) {
    return functions.get(name);
  }

  RowFunction.@Nullable Typed typed(String name) {
    return typed.get(name);
  }

  RowFunction.@Nullable Rows rows(String name, SqlType result) {
    Function<SqlType, RowFunction.Rows> set = sets.get(name);
    return set == null ? null : set.apply(result);
  }

  boolean has(String name) {
    return kernels.containsKey(name)
        || functions.containsKey(name)
        || typed.containsKey(name)
        || sets.containsKey(name);
  }

  /// Defines a vectorized function, which must handle NULLs itself.
  void vectors(String name, Kernel kernel) {
    require(kernels.put(name, kernel) == null, name);
  }

  /// Defines a function of any number of arguments. It receives NULLs unless it is strict.
  void any(String name, RowFunction function) {
    require(functions.put(name, AdministrativeFunctions.audited(name, function)) == null, name);
  }

  /// Defines a function that depends on the types of its arguments.
  void typed(String name, RowFunction.Typed function) {
    require(typed.put(name, function) == null, name);
  }

  /// Defines a set-returning function.
  void rows(String name, RowFunction.Rows function) {
    RowFunction.Rows audited = AdministrativeFunctions.auditedRows(name, function);
    typedRows(name, _ -> audited);
  }

  /// Defines a set-returning function that depends on its result type.
  void typedRows(String name, Function<SqlType, RowFunction.Rows> function) {
    require(sets.put(name, function) == null, name);
  }

  private static void require(boolean first, String name) {
    if (!first) {
      throw new IllegalStateException("defined twice: " + name);
    }
  }

  // the function's signature guarantees the argument types
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> T argument(@Nullable Object[] arguments, int index) {
    return (T) Objects.requireNonNull(arguments[index]);
  }

  <A> void one(String name, RowFunction.One<A> function) {
    any(name, (arguments, _) -> function.apply(KernelTable.<A>argument(arguments, 0)));
  }

  <A, B> void two(String name, RowFunction.Two<A, B> function) {
    any(name, ofTwo(function));
  }

  private static <A, B> RowFunction ofTwo(RowFunction.Two<A, B> function) {
    return (arguments, _) ->
        function.apply(
            KernelTable.<A>argument(arguments, 0), KernelTable.<B>argument(arguments, 1));
  }

  /// Defines a strict function of two arguments that is created for each batch.
  <A, B> void batches(
      String name, PhysicalType result, Function<SessionContext, RowFunction.Two<A, B>> functions) {
    vectors(name, new BatchKernel(session -> ofTwo(functions.apply(session)), result));
  }

  <A, B, C> void three(String name, RowFunction.Three<A, B, C> function) {
    any(
        name,
        (arguments, _) ->
            function.apply(
                KernelTable.<A>argument(arguments, 0),
                KernelTable.<B>argument(arguments, 1),
                KernelTable.<C>argument(arguments, 2)));
  }

  <A, B, C, D> void four(String name, RowFunction.Four<A, B, C, D> function) {
    any(
        name,
        (arguments, _) ->
            function.apply(
                KernelTable.<A>argument(arguments, 0),
                KernelTable.<B>argument(arguments, 1),
                KernelTable.<C>argument(arguments, 2),
                KernelTable.<D>argument(arguments, 3)));
  }

  /// Defines a function of one argument and the session.
  <A> void oneIn(String name, RowFunction.Two<A, SessionContext> function) {
    any(
        name,
        (arguments, session) -> function.apply(KernelTable.<A>argument(arguments, 0), session));
  }

  /// Defines a function of two arguments and the session.
  <A, B> void twoIn(String name, RowFunction.Three<A, B, SessionContext> function) {
    any(
        name,
        (arguments, session) ->
            function.apply(
                KernelTable.<A>argument(arguments, 0),
                KernelTable.<B>argument(arguments, 1),
                session));
  }

  /// Defines a function of three arguments and the session.
  <A, B, C> void threeIn(String name, RowFunction.Four<A, B, C, SessionContext> function) {
    any(
        name,
        (arguments, session) ->
            function.apply(
                KernelTable.<A>argument(arguments, 0),
                KernelTable.<B>argument(arguments, 1),
                KernelTable.<C>argument(arguments, 2),
                session));
  }
}
