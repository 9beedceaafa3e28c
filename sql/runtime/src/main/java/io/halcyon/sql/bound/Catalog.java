package io.halcyon.sql.bound;

import io.halcyon.sql.ast.TableStatement.CheckOption;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.PredefinedCollations;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What names mean: the port through which the binder sees tables, types, functions and operators.
///
/// A name is one to three parts; an unqualified one is looked up along the session's search path.
/// An implementation answers from one version of the catalog for the whole of a statement.
public interface Catalog {
  /// Returns a table or view, or null if there is none of that name.
  @Nullable RelationDescriptor relation(List<String> name);

  /// Returns what a name in the query of a view stands for: what it did when the view was made.
  default @Nullable RelationDescriptor relationOfView(long view, List<String> name) {
    return relation(name);
  }

  /// Returns a relation that is named to be changed, which is not to read it.
  ///
  /// @param view whose query names it; 0 if the statement does
  default @Nullable RelationDescriptor changed(long view, List<String> name) {
    return view == 0 ? relation(name) : relationOfView(view, name);
  }

  /// Is told of a relation whose rows a query locks.
  ///
  /// @param view whose query names it; 0 if the statement does
  default void locked(RelationDescriptor relation, long view) {}

  /// Returns what is told the columns of a relation that are read, inserted or updated.
  ///
  /// @param view whose query names it; 0 if the statement does
  default ColumnUse columnUse(RelationDescriptor relation, long view, Command command) {
    return ColumnUse.UNCHECKED;
  }

  /// Binds a query of a `WITH`, which needs privileges only if it is read.
  ///
  /// @param table stands for it, by identity
  default <T> T inCommonTable(Object table, Supplier<T> binding) {
    return binding.get();
  }

  /// Is told that what is being bound reads a query of a `WITH`.
  default void readsCommonTable(Object table) {}

  /// Returns what a view demands of rows that are written through it.
  default CheckOption checkOption(long view) {
    return CheckOption.NONE;
  }

  /// Returns whether a view keeps its readers' conditions from the rows that it leaves out.
  default boolean isBarrier(long view) {
    return false;
  }

  /// Returns whether a view has triggers that are called in place of a change.
  default boolean isTriggered(long view, Command command) {
    return false;
  }

  /// Returns the policies that decide which rows of a table there are; null if there are all.
  ///
  /// @param view whose query names the table; 0 if the statement does
  default @Nullable Policies policies(RelationDescriptor table, long view) {
    return null;
  }

  /// Returns a collation, or null.
  default @Nullable Collation collation(List<String> name) {
    return name.size() == 1 || name.get(name.size() - 2).equals("pg_catalog")
        ? PredefinedCollations.find(name.getLast())
        : null;
  }

  /// Returns the name of a collation, for messages.
  default String collationName(int oid) {
    return Objects.requireNonNullElse(PredefinedCollations.name(oid), Integer.toString(oid));
  }

  /// Returns the collation of the database; null if that orders by code point.
  default @Nullable Collation defaultCollation() {
    return null;
  }

  /// Returns a type, or null.
  @Nullable SqlType type(List<String> name);

  /// Returns all functions that a name in a statement's own text may mean, built-in ones and users'
  /// alike, in the order of the search path.
  default List<Function> overloads(List<String> name) {
    return functions(name);
  }

  /// Returns all functions that a name in a stored text may mean: those of users are named with
  /// their schema there, so a built-in one's name means that alone.
  List<Function> functions(List<String> name);

  /// Returns those for a name in the query of a view, whose reader needs no rights on schemas.
  default List<Function> functionsOfView(List<String> name) {
    return functions(name);
  }

  /// Returns what is the same for those functions of a name that are in one schema.
  default int schemaOf(Function function) {
    return 0;
  }

  /// Is told which of the users' functions the name at a place of the statement's own text means.
  default void chosen(Function function, Position at) {}

  /// Is told of each call of a user-defined aggregate, in views too.
  default void aggregated(Function aggregate) {}

  /// Returns all operators that a symbol may mean.
  List<Operator> operators(List<String> schema, String symbol, boolean prefix);

  /// Returns whether there is a schema.
  boolean hasSchema(String name);

  /// The catalog of what is built in, without any table.
  Catalog BUILT_IN =
      new Catalog() {
        @Override
        public @Nullable RelationDescriptor relation(List<String> name) {
          return null;
        }

        @Override
        public @Nullable SqlType type(List<String> name) {
          SqlType found = Types.find(name.getLast());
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
          boolean builtIn = schema.isEmpty() || schema.equals(List.of("pg_catalog"));
          List<Operator> all = Operators.named(symbol, prefix);
          // Dumps name the schema of an extension, whichever that is.
          return builtIn ? all : all.stream().filter(Extension::has).toList();
        }

        @Override
        public boolean hasSchema(String name) {
          return name.equals("pg_catalog") || name.equals("public");
        }

        private static boolean isBuiltIn(List<String> name) {
          return name.size() == 1 || (name.size() == 2 && name.getFirst().equals("pg_catalog"));
        }
      };
}
