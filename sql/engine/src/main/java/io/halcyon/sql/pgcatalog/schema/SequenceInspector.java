package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.context.SequenceAccess.SequencePosition;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reports the state and parameters of sequences, subject to the user's privileges.
public record SequenceInspector(CatalogSnapshot catalog, SessionContext session) {
  private static final List<Privilege> TO_READ = List.of(Privilege.SELECT, Privilege.USAGE);

  /// Returns the last value issued, or null if the sequence has not been used.
  public @Nullable Long lastValue(long oid) {
    return lastOf(require(oid, TO_READ));
  }

  /// Like {@link #lastValue}, but returns null if the user may not read the sequence.
  @Nullable Long visibleLastValue(SequenceDescriptor sequence) {
    return mayAny(TO_READ, sequence) ? lastOf(sequence) : null;
  }

  public Row parameters(long oid) {
    SequenceDescriptor sequence =
        require(oid, List.of(Privilege.SELECT, Privilege.USAGE, Privilege.UPDATE));
    Object[] values = {
      sequence.start(),
      sequence.min(),
      sequence.max(),
      sequence.increment(),
      sequence.cycle(),
      sequence.cache(),
      (long) sequence.type()
    };
    return new Row(
        List.of(
            "start_value",
            "minimum_value",
            "maximum_value",
            "increment",
            "cycle_option",
            "cache_size",
            "data_type"),
        List.of(Types.INT8, Types.INT8, Types.INT8, Types.INT8, Types.BOOL, Types.INT8, Types.OID),
        values);
  }

  private @Nullable Long lastOf(SequenceDescriptor sequence) {
    SequencePosition position = session.services().sequences().position(sequence.id());
    return position.called() ? position.last() : null;
  }

  private SequenceDescriptor require(long oid, List<Privilege> any) {
    if (!(catalog.find((int) oid) instanceof SequenceDescriptor sequence)) {
      RelationArgument other = RelationArgument.find(oid, catalog);
      throw other == null
          ? new SqlError(
              SqlState.UNDEFINED_TABLE, "relation with OID %d does not exist".formatted(oid))
          : other.notASequence();
    }
    if (!mayAny(any, sequence)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for sequence " + sequence.name());
    }
    return sequence;
  }

  private boolean mayAny(List<Privilege> privileges, SequenceDescriptor sequence) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    return Lists.any(privileges, each -> user.hasPrivilege(each, sequence.id()));
  }
}
