package io.halcyon.sql.ddl.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.SubscriptionStatement;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.subscription.ConnectionString;
import io.halcyon.sql.value.Lsn;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Executes the catalog's part of DDL on subscriptions. `sql.engine.subscription.SubscriptionSetup`
/// does the rest, which must not be repeated when a catalog edit is.
public record SubscriptionDdlExecutor(CatalogEditor editor) {
  private static final String ALTERED = "ALTER SUBSCRIPTION";

  /// @param autocommit whether the statement runs outside an explicit transaction
  public String run(SubscriptionStatement statement, boolean autocommit) {
    SubscriptionOptions options = SubscriptionOptions.of(statement);
    if (statement instanceof SubscriptionStatement.Create create) {
      editor.put(created(create, options, autocommit));
      return "CREATE SUBSCRIPTION";
    }
    SubscriptionDescriptor old = owned(statement.name());
    // An owner who is no longer a superuser must not make the routers connect anywhere.
    if (!(statement instanceof SubscriptionStatement.SetEnabled set && !set.enabled())) {
      requireSuperuser("alter");
    }
    editor.put(altered(old, statement, options, autocommit));
    return ALTERED;
  }

  private SubscriptionDescriptor created(
      SubscriptionStatement.Create create, SubscriptionOptions options, boolean autocommit) {
    options.requireConsistent();
    if (options.createsSlot()) {
      DdlErrors.requireAutocommit("CREATE SUBSCRIPTION ... WITH (create_slot = true)", autocommit);
    }
    requireSuperuser("create");
    requireNameUnused(create.name());
    var _ = ConnectionString.parse(create.connection());
    return new SubscriptionDescriptor(
        editor.newId(),
        editor.snapshot().database().id(),
        create.name(),
        create.connection(),
        distinct(create.publications()),
        options.enabled(),
        options.applyTo(new SubscriptionDescriptor.Slot(create.name(), 0)),
        options.applyTo(SubscriptionDescriptor.Options.DEFAULT),
        1,
        null);
  }

  private SubscriptionDescriptor altered(
      SubscriptionDescriptor old,
      SubscriptionStatement statement,
      SubscriptionOptions options,
      boolean autocommit) {
    return switch (statement) {
      case SubscriptionStatement.SetConnection set -> {
        var _ = ConnectionString.parse(set.connection());
        yield old.reading(set.connection(), old.publications());
      }
      case SubscriptionStatement.SetEnabled set ->
          withSlotIfEnabled(
              old.with(set.enabled(), old.slot(), old.options()),
              "cannot enable subscription that does not have a slot name");
      case SubscriptionStatement.SetOptions _ ->
          withSlotIfEnabled(
              old.with(old.enabled(), options.applyTo(old.slot()), options.applyTo(old.options())),
              "cannot set slot_name = NONE for enabled subscription");
      case SubscriptionStatement.Skip _ -> skipping(old, options.skipLsn());
      case SubscriptionStatement.Refresh _ -> {
        requireRefreshable(old, "ALTER SUBSCRIPTION ... REFRESH", autocommit);
        yield old.reading(old.connection(), old.publications());
      }
      case SubscriptionStatement.ChangePublications change -> {
        List<String> publications = publicationsAfter(old, change);
        if (options.refreshes()) {
          requireRefreshable(old, "ALTER SUBSCRIPTION with refresh", autocommit);
        }
        yield old.reading(old.connection(), publications);
      }
      case SubscriptionStatement.Create _ -> throw new IllegalArgumentException("not an ALTER");
    };
  }

  private static SubscriptionDescriptor withSlotIfEnabled(
      SubscriptionDescriptor changed, String otherwise) {
    if (changed.enabled() && changed.slot().name() == null) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, otherwise);
    }
    return changed;
  }

  private SubscriptionDescriptor skipping(SubscriptionDescriptor old, Lsn lsn) {
    SubscriptionProgress progress =
        editor.storage().readSnapshot(snapshot -> SubscriptionStore.progress(snapshot, old.id()));
    if (!lsn.isNone() && progress.hasPassed(lsn)) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "skip WAL location (LSN %s) must be greater than origin LSN %s"
              .formatted(lsn, progress.applied().position()));
    }
    return old.with(old.enabled(), old.slot(), old.options().skipping(lsn));
  }

  private static void requireRefreshable(
      SubscriptionDescriptor subscription, String statement, boolean autocommit) {
    if (!subscription.enabled()) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          statement + " is not allowed for disabled subscriptions");
    }
    DdlErrors.requireAutocommit(statement, autocommit);
  }

  private static List<String> publicationsAfter(
      SubscriptionDescriptor old, SubscriptionStatement.ChangePublications change) {
    List<String> named = distinct(change.publications());
    if (change.action() == SubscriptionStatement.Action.SET) {
      return named;
    }
    Set<String> all = new LinkedHashSet<>(old.publications());
    boolean adds = change.action() == SubscriptionStatement.Action.ADD;
    for (String name : named) {
      if (!(adds ? all.add(name) : all.remove(name))) {
        throw new SqlError(
            adds ? SqlState.DUPLICATE_OBJECT : SqlState.INVALID_OBJECT_DEFINITION,
            "publication \"%s\" is %s in subscription \"%s\""
                .formatted(name, adds ? "already" : "not", old.name()));
      }
    }
    if (all.isEmpty()) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "cannot drop all the publications from a subscription");
    }
    return List.copyOf(all);
  }

  private static List<String> distinct(List<String> publications) {
    Set<String> seen = new HashSet<>();
    for (String name : publications) {
      if (!seen.add(name)) {
        throw new SqlError(
            SqlState.DUPLICATE_OBJECT,
            "publication name \"%s\" used more than once".formatted(name));
      }
    }
    return publications;
  }

  public String drop(ObjectStatement.Drop drop, boolean autocommit) {
    String name = nameOf(drop.objects().getFirst());
    if (SubscriptionDescriptor.find(editor.snapshot(), name) == null) {
      editor.skipOrThrow(drop.ifExists(), missing(name));
    } else {
      SubscriptionDescriptor subscription = owned(name);
      if (subscription.slot().name() != null) {
        DdlErrors.requireAutocommit("DROP SUBSCRIPTION", autocommit);
      }
      editor.transaction().edit().remove(subscription.id());
    }
    return "DROP SUBSCRIPTION";
  }

  public String rename(ObjectStatement.Rename rename) {
    SubscriptionDescriptor old = owned(nameOf(rename.object()));
    requireNameUnused(rename.newName());
    editor.put(old.named(rename.newName(), old.comment()));
    return ALTERED;
  }

  public String comment(ObjectStatement.Comment comment) {
    SubscriptionDescriptor old = owned(nameOf(comment.target()));
    editor.put(old.named(old.name(), comment.text()));
    return "COMMENT";
  }

  public String changeOwner(ObjectStatement.SetOwner set) {
    SubscriptionDescriptor old = owned(nameOf(set.object()));
    RoleDescriptor owner =
        Owners.requireMembership(editor.snapshot(), editor.session(), set.owner());
    if (!editor.privilegeChecker().of(owner).isSuperuser()) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied to change owner of subscription \"%s\"".formatted(old.name()))
          .withHint("The owner of a subscription must be a superuser.");
    }
    Owners.transfer(editor.transaction().edit(), Set.of(old.id()), owner);
    // The new revision restarts the job, as the new owner.
    editor.put(old.named(old.name(), old.comment()));
    return ALTERED;
  }

  /// Refuses to drop a database whose subscriptions would leave their slots behind.
  public static void requireNoneIn(CatalogSnapshot database) {
    int count = database.ofKind(SubscriptionDescriptor.class).size();
    if (count > 0) {
      throw new SqlError(
              SqlState.OBJECT_IN_USE,
              "database \"%s\" is being used by logical replication subscription"
                  .formatted(database.database().name()))
          .withDetail(
              count == 1
                  ? "There is 1 subscription."
                  : "There are %d subscriptions.".formatted(count));
    }
  }

  private static String nameOf(ObjectRef object) {
    return ((ObjectRef.Named) object).name().last();
  }

  private SubscriptionDescriptor owned(String name) {
    SubscriptionDescriptor found = SubscriptionDescriptor.find(editor.snapshot(), name);
    if (found == null) {
      throw missing(name);
    }
    editor.privilegeChecker().requireOwner(found.id());
    return found;
  }

  private static SqlError missing(String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "subscription \"%s\" does not exist".formatted(name));
  }

  private void requireNameUnused(String name) {
    if (SubscriptionDescriptor.find(editor.snapshot(), name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT, "subscription \"%s\" already exists".formatted(name));
    }
  }

  private void requireSuperuser(String verb) {
    if (!editor.privilegeChecker().isSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "must be superuser to %s subscriptions".formatted(verb));
    }
  }
}
