package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.TableStatement.CheckOption;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.PredefinedCollations;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The port through which the binder resolves the names of tables, types, functions and operators.
///
/// A name has one to three parts. An unqualified name is resolved along the session's search path.
/// An implementation uses one catalog version for a whole statement.
public interface Catalog {
  /// Returns a table or view, or null if there is none of that name.
  @Nullable RelationDescriptor relation(List<String> name);

  /// Resolves a name in a view's query to the relation that it denoted when the view was created.
  default @Nullable RelationDescriptor relationOfView(long view, List<String> name) {
    return relation(name);
  }

  /// Resolves the target relation of DML. This does not count as a read.
  ///
  /// @param view the view whose query names the relation; 0 if the statement does
  default @Nullable RelationDescriptor changed(long view, List<String> name) {
    return view == 0 ? relation(name) : relationOfView(view, name);
  }

  /// Called for a relation whose rows a query locks.
  ///
  /// @param view the view whose query names the relation; 0 if the statement does
  default void locked(RelationDescriptor relation, long view) {}

  /// Returns the callback for the columns of a relation that are read, inserted or updated.
  ///
  /// @param view the view whose query names the relation; 0 if the statement does
  default ColumnUse columnUse(RelationDescriptor relation, long view, Command command) {
    return ColumnUse.UNCHECKED;
  }

  /// Binds the query of a CTE, which needs privileges only if it is read.
  ///
  /// @param table identifies the CTE, by reference
  default <T> T inCommonTable(Object table, Supplier<T> binding) {
    return binding.get();
  }

  /// Called when the query being bound reads a CTE.
  default void readsCommonTable(Object table) {}

  /// Returns a view's `CHECK OPTION`.
  default CheckOption checkOption(long view) {
    return CheckOption.NONE;
  }

  /// Returns whether a view is a security barrier, which hides filtered-out rows from its readers'
  /// predicates.
  default boolean isBarrier(long view) {
    return false;
  }

  /// Returns whether a view has `INSTEAD OF` triggers for a command.
  default boolean isTriggered(long view, Command command) {
    return false;
  }

  /// Returns the row-level security policies that apply to a table; null if all rows are
  /// accessible.
  ///
  /// @param view the view whose query names the table; 0 if the statement does
  default @Nullable Policies policies(RelationDescriptor table, long view) {
    return null;
  }

  /// Returns a collation, or null.
  default @Nullable Collation collation(List<String> name) {
    if (name.size() == 2
        && name.getFirst().equals("pg_catalog")
        && name.getLast().endsWith(Collation.ASCII_MARK)) {
      return PredefinedCollations.findMarked(name.getLast());
    }
    return name.size() == 1 || name.get(name.size() - 2).equals("pg_catalog")
        ? PredefinedCollations.find(name.getLast())
        : null;
  }

  /// Returns the name of a collation, for messages.
  default String collationName(int oid) {
    return Objects.requireNonNullElse(PredefinedCollations.name(oid), Integer.toString(oid));
  }

  /// Returns the current name of a column, a field or an index; null if it has been dropped.
  default @Nullable String partName(IdName part) {
    return null;
  }

  /// Returns the collation of the database; null if that orders by code point.
  default @Nullable Collation defaultCollation() {
    return null;
  }

  /// Returns a type, or null.
  @Nullable SqlType type(List<String> name);

  /// Returns the built-in and user-defined candidates for a function name in a statement's own
  /// text, in search path order.
  default List<Function> overloads(List<String> name) {
    return functions(name);
  }

  /// Returns the candidates for a function name in stored SQL. Stored SQL qualifies user-defined
  /// functions with their schema, so a built-in name denotes only the built-in function.
  List<Function> functions(List<String> name);

  /// Returns the candidates for a function name in a view's query. The view's reader needs no
  /// schema privileges.
  default List<Function> functionsOfView(List<String> name) {
    return functions(name);
  }

  /// Returns a value that is equal for overloads in the same schema.
  default int schemaOf(Function function) {
    return 0;
  }

  /// Called with the user-defined function that a name in the statement's own text resolved to.
  default void chosen(Function function, Position at) {}

  /// Called for each call of a user-defined aggregate, including those in views.
  default void aggregated(Function aggregate) {}

  /// Returns the built-in candidate operators for a symbol.
  List<Operator> operators(List<String> schema, String symbol, boolean prefix);

  /// Like {@link #operators}, but includes those of `intarray`, whether or not it is created.
  static List<Operator> builtInOperators(List<String> schema, String symbol, boolean prefix) {
    boolean builtIn = schema.isEmpty() || schema.equals(List.of("pg_catalog"));
    List<Operator> all = Operators.named(symbol, prefix);
    // Dumps qualify an extension's operators with its schema, which can have any name.
    return builtIn ? all : Lists.filter(all, Extension::has);
  }

  default CustomNames customNames() {
    return CustomNames.NONE;
  }

  /// Returns the listener for the names that the binder resolves.
  default ReferenceListener references() {
    return ReferenceListener.NONE;
  }

  /// Returns whether a schema exists.
  boolean hasSchema(String name);

  /// A catalog with only the built-in objects, and no tables.
  Catalog BUILT_IN =
      new Catalog() {
        @Override
        public @Nullable RelationDescriptor relation(List<String> name) {
          return null;
        }

        @Override
        public @Nullable SqlType type(List<String> name) {
          SqlType found = Types.findDeclared(name.getLast());
          return isBuiltIn(name) || (found != null && Extension.has(found)) ? found : null;
        }

        @Override
        public List<Function> functions(List<String> name) {
          boolean standard =
              name.size() == 2
                  && name.getFirst().equals("information_schema")
                  && name.getLast().startsWith("_pg_");
          boolean found = isBuiltIn(name) || standard || Extension.hasFunction(name.getLast());
          return found ? Functions.named(name.getLast()) : List.of();
        }

        @Override
        public List<Operator> operators(List<String> schema, String symbol, boolean prefix) {
          return Lists.filter(
              builtInOperators(schema, symbol, prefix),
              each -> Extension.of(each) != Extension.INTARRAY);
        }

        @Override
        public boolean hasSchema(String name) {
          return name.equals("pg_catalog") || name.equals("public");
        }

        private static boolean isBuiltIn(List<String> name) {
          return name.size() == 1
              || (name.size() == 2
                  && (name.getFirst().equals("pg_catalog")
                      || name.getFirst().equals(IdName.BUILT_IN)));
        }
      };
}
