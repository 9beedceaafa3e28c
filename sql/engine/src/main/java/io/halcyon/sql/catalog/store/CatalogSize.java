package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogUsage;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Limits the memory of the catalog, and shares it among databases and roles
/// (docs/internals/catalog-memory.md). Each router holds the whole catalog. One that did not fit
/// would crash all routers, and again at every restart.
///
/// Only growth is checked, so a catalog of any size opens and can shrink.
///
/// @param capacity in bytes, as {@link CatalogUsage} counts them
public record CatalogSize(long capacity) {
  public static final CatalogSize OF_HEAP = new CatalogSize(Runtime.getRuntime().maxMemory() / 6);

  /// The growth that needs no second check: that of a setting, or of a drop's side effects.
  private static final int SMALL_BYTES = 4096;

  /// A new role or database must leave this part free.
  private static final int NEW_HOLDER_DIVISOR = 32;

  /// Checks what one statement has added to a transaction's catalog.
  ///
  /// @param before the transaction's catalog before the statement
  /// @param superuser whether a superuser runs it
  /// @return the size in bytes of the definitions of the session's temporary tables
  /// @throws SqlError 54000
  public long require(
      Statement statement, CatalogSnapshot before, CatalogEdit edit, boolean superuser) {
    CatalogSnapshot now = edit.snapshot();
    if (!removes(statement) && !(superuser && isAdministrative(statement, before, now))) {
      require(before, now);
      requireSmallTransaction(edit, before);
    }
    return now.temporary().stream().mapToLong(each -> now.bytesOf(each.id())).sum();
  }

  /// Checks that each holder that has grown is within its share.
  ///
  /// @throws SqlError 54000
  public void require(CatalogSnapshot before, CatalogSnapshot now) {
    now.usage().grownSince(before.usage()).forEach(holder -> requireShare(holder, before, now));
  }

  /// Checks new definitions again on the newest catalog, which concurrent transactions have grown
  /// unseen by each other.
  ///
  /// @throws SqlError 54000
  public void requireAtCommit(CatalogSnapshot committed, CatalogSnapshot now) {
    Map<Integer, Long> growth = new HashMap<>();
    for (DescriptorDiff change : DescriptorDiff.between(committed.whole(), now.whole())) {
      Descriptor object = change.latest();
      int database = now.databaseOf(object);
      if (database != CatalogSnapshot.CLUSTER && !SchemaDescriptor.isTemporary(object)) {
        growth.merge(
            database, now.bytesOf(object.id()) - committed.bytesOf(object.id()), Long::sum);
      }
    }
    growth.forEach((database, bytes) -> {
      if (bytes > SMALL_BYTES) {
        requireShare(database, committed, now);
      }
    });
  }

  /// These can add a little, such as the record of a revoked default or a hidden key column.
  private static boolean removes(Statement statement) {
    return switch (statement) {
      case ObjectStatement.Drop _,
          ObjectStatement.DropDatabase _,
          RoleStatement.DropRole _,
          RoleStatement.DropOwned _,
          DataStatement.Truncate _ ->
          true;
      case RoleStatement.GrantPrivileges privileges -> !privileges.grant();
      case RoleStatement.GrantRole membership -> !membership.grant();
      case RoleStatement.AlterDefaultPrivileges defaults -> !defaults.action().grant();
      case TableStatement.AlterTable alter ->
          alter.actions().stream()
              .allMatch(each ->
                  each instanceof AlterAction.DropColumn
                      || each instanceof AlterAction.DropConstraint);
      default -> false;
    };
  }

  /// A superuser's roles and databases may take the capacity once more. Small changes of existing
  /// ones, such as limits, are never refused.
  private boolean isAdministrative(
      Statement statement, CatalogSnapshot before, CatalogSnapshot now) {
    long total = now.usage().totalBytes();
    boolean fits = total <= 2 * capacity;
    return switch (statement) {
      case RoleStatement.CreateRole _, ObjectStatement.CreateDatabase _ -> fits;
      case RoleStatement _, ObjectStatement.AlterDatabase _, ObjectStatement.SetOwner _ ->
          fits || total - before.usage().totalBytes() <= SMALL_BYTES;
      default -> false;
    };
  }

  /// No other transaction sees these bytes, and many may be open.
  private void requireSmallTransaction(CatalogEdit edit, CatalogSnapshot before) {
    long total = edit.snapshot().usage().totalBytes();
    long added = total - edit.base().usage().totalBytes();
    if (added > capacity / 2 && total > before.usage().totalBytes()) {
      throw tooLarge()
          .withDetail(
              "The transaction would add %d bytes to database \"%s\"; one may add %d."
                  .formatted(added, before.database().name(), capacity / 2))
          .withHint("Create the objects in several transactions.");
    }
  }

  /// A query of the system tables, or `DROP DATABASE`, has all tables of a database decoded.
  private void requireDecodable(int database, CatalogSnapshot before, CatalogSnapshot now) {
    long decoded = now.usage().decodedBytesOf(database);
    if (decoded > capacity / 2 && decoded > before.usage().decodedBytesOf(database)) {
      throw tooLarge()
          .withDetail(
              "The definitions of the tables of %s would take %d bytes while in use; the limit is %d."
                  .formatted(nameOf(database, now), decoded, capacity / 2))
          .withHint(
              "Drop unused tables, or increase the heap of all routers: the tables of one "
                  + "database may use one twelfth of it.");
    }
  }

  private void requireShare(int holder, CatalogSnapshot before, CatalogSnapshot now) {
    requireDecodable(holder, before, now);
    CatalogUsage usage = now.usage();
    long held = usage.bytesOf(holder);
    // Anyone who may create holders could otherwise empty the reserve with small ones.
    long claimed = before.whole().has(holder) ? held : held + capacity / NEW_HOLDER_DIVISOR;
    if (FairShare.admits(capacity, capacity - usage.totalBytes(), claimed, claimed, false)) {
      return;
    }
    int largest = usage.largestHolder();
    String detail =
        "All definitions would take %d of %d bytes, of which %s would hold %d."
            .formatted(usage.totalBytes(), capacity, nameOf(holder, now), held);
    if (largest != holder) {
      detail +=
          " The most, %d, is held by %s.".formatted(usage.bytesOf(largest), nameOf(largest, now));
    }
    throw tooLarge()
        .withDetail(detail + " " + FairShare.RESERVE_NOTE)
        .withHint(
            "Drop unused objects, or increase the heap of all routers: the catalog may use "
                + "one sixth of it.");
  }

  private static SqlError tooLarge() {
    return new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "the catalog would be too large");
  }

  private static String nameOf(int holder, CatalogSnapshot catalog) {
    Descriptor object = Objects.requireNonNull(catalog.find(holder));
    String kind =
        switch (object) {
          case DatabaseDescriptor _ -> "database";
          case RoleDescriptor _ -> "role";
          default -> "tablespace";
        };
    return "%s \"%s\"".formatted(kind, object.name());
  }
}
