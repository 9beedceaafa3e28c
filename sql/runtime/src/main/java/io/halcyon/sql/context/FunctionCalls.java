package io.halcyon.sql.context;

import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Calls user-defined functions.
public interface FunctionCalls {
  /// Calls a user-defined function within the current statement.
  ///
  /// @param types the argument types
  /// @param triggerContext null unless a trigger calls it
  /// @return its value; a `Row` for several columns; for a set a list, with an array for several
  ///   columns; for a trigger the values of the row to continue with, or null
  @Nullable Object call(
      int function,
      List<SqlType> types,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext);

  /// Returns a function's values for many rows at once. Returns null if it must be {@linkplain
  /// #call called} for each: its body is more than an expression or a query by keys, or a row
  /// fails. The statement has just called it with these types.
  @Nullable Vector callForAll(int function, List<SqlType> types, Batch arguments);

  /// Returns the context in which an index or a partition key calls user-defined functions. There
  /// the results do not depend on the writer or the time.
  ///
  /// @param settings those that the key has recorded, if any
  SessionContext sandboxFor(TableDescriptor table, @Nullable List<RecordedSetting> settings);

  /// Returns the nesting depth of the running triggers.
  int triggerDepth();

  /// Refuses to call any.
  FunctionCalls NONE =
      new FunctionCalls() {
        @Override
        public @Nullable Object call(
            int function,
            List<SqlType> types,
            @Nullable Object[] arguments,
            @Nullable TriggerContext triggerContext) {
          throw SqlError.unsupported("a user's function outside of a session");
        }

        @Override
        public @Nullable Vector callForAll(int function, List<SqlType> types, Batch arguments) {
          return null;
        }

        @Override
        public SessionContext sandboxFor(
            TableDescriptor table, @Nullable List<RecordedSetting> settings) {
          throw SqlError.unsupported("a user's function outside of a session");
        }

        @Override
        public int triggerDepth() {
          return 0;
        }
      };
}
