package io.halcyon.sql.ddl.database;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.privilege.SessionPrivileges;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.ColocationGroupChooser;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.subscription.SubscriptionDdlExecutor;
import io.halcyon.sql.ddl.type.CollationDdlExecutor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Executes DDL on databases (docs/adr/0071).
public record DatabaseDdlExecutor(CatalogEditor editor) {
  /// Sessions get five seconds to exit, as in PostgreSQL.
  private static final int POLLS_MAX = 50;

  private static final double PAUSE_SECONDS = 0.1;

  /// Creates an empty database. If it has a {@linkplain Templates template}, the caller must
  /// discard the transaction, and start the job that copies it.
  ///
  /// @param autocommit whether the statement runs outside an explicit transaction
  public String create(ObjectStatement.CreateDatabase create, boolean autocommit) {
    DdlErrors.requireAutocommit("CREATE DATABASE", autocommit);
    requireCreateDb(editor.privilegeChecker(), "create database");
    requireNameUnused(editor.snapshot(), create.name());
    DatabaseOptions options = new DatabaseOptions(editor, create.options());
    RoleDescriptor owner =
        Owners.requireMembership(editor.snapshot(), editor.session(), options.owner(create.at()));
    DatabaseDescriptor template = Templates.of(create, editor.snapshot());
    int id = editor.transaction().ids().take(2);
    SchemaDescriptor first = SchemaDescriptor.publicOf(id, id + 1);
    DatabaseDescriptor database =
        options
            .applyToNew(DatabaseDescriptor.of(id, create.name()), template)
            .inColocationGroup(
                ColocationGroupChooser.chooseInTurn(
                    editor.storage(), editor.transaction().storage(), edit().base().whole(), id));
    edit().put(database);
    edit().put(first);
    edit().put(editor.snapshot().publicRole().with(first.id(), Set.of(Privilege.USAGE)));
    Owners.transfer(edit(), Set.of(id, first.id()), owner);
    return "CREATE DATABASE";
  }

  public String alter(ObjectStatement.AlterDatabase alter) {
    DatabaseDescriptor database =
        new DatabaseOptions(editor, alter.options()).applyTo(requireOwned(alter.name()));
    if (!database.allowsConnections() && (isCurrent(database) || isDefault(database))) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "cannot disallow connections for %s database"
              .formatted(isCurrent(database) ? "current" : "the first"));
    }
    edit().put(database);
    return "ALTER DATABASE";
  }

  /// Renames a database. The default database may be renamed from one of its own sessions, because
  /// it may be the only database.
  public String rename(ObjectStatement.Rename rename) {
    DatabaseDescriptor database = requireOwned(rename.object());
    requireCreateDb(editor.privilegeChecker(), "rename database");
    requireNameUnused(editor.snapshot(), rename.newName());
    if (isCurrent(database) && !isDefault(database)) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "current database cannot be renamed");
    }
    awaitUnused(database, false);
    edit().put(database.named(rename.newName()));
    return "ALTER DATABASE";
  }

  public String changeOwner(ObjectStatement.SetOwner set) {
    DatabaseDescriptor database = requireOwned(set.object());
    requireCreateDb(editor.privilegeChecker(), "change owner of database");
    Set<Integer> given = Owners.withDatabase(editor.snapshot().in(database.id()));
    Owners.transfer(
        edit(), given, Owners.requireMembership(editor.snapshot(), editor.session(), set.owner()));
    return "ALTER DATABASE";
  }

  public String refreshCollation(ObjectRef object) {
    DatabaseDescriptor database = requireOwned(object);
    Collation old = Objects.requireNonNullElse(database.collation(), Collation.DEFAULT);
    new CollationDdlExecutor(editor).reportRefresh(old);
    if (old.outdated()) {
      edit().put(database.collated(old.refreshed()));
    }
    return "ALTER DATABASE";
  }

  public String comment(ObjectStatement.Comment comment) {
    edit().put(requireOwned(comment.target()).commented(comment.text()));
    return "COMMENT";
  }

  /// Drops a database and all objects in it, regardless of their owners.
  public String drop(ObjectStatement.DropDatabase drop, boolean autocommit) {
    DdlErrors.requireAutocommit("DROP DATABASE", autocommit);
    if (editor.snapshot().database(drop.name()) == null) {
      editor.skipOrThrow(drop.ifExists(), DatabaseDescriptor.missing(drop.name()));
      return "DROP DATABASE";
    }
    DatabaseDescriptor database = requireOwned(drop.name());
    if (database.template()) {
      throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "cannot drop a template database")
          .withHint("Use ALTER DATABASE ... IS_TEMPLATE false first.");
    }
    if (isCurrent(database)) {
      throw new SqlError(SqlState.OBJECT_IN_USE, "cannot drop the currently open database");
    }
    if (isDefault(database)) {
      throw SqlError.unsupported("dropping the default database")
          .withHint("DROP SCHEMA … CASCADE empties it.");
    }
    SubscriptionDdlExecutor.requireNoneIn(editor.snapshot().in(database.id()));
    awaitInactiveSlots(database);
    awaitUnused(database, drop.force());
    CatalogSnapshot inside = editor.snapshot().in(database.id());
    List<Integer> dropped = new ArrayList<>(List.of(database.id()));
    for (Descriptor object : inside.lookups().ownObjects()) {
      dropped.add(object.id());
      if (object instanceof TableDescriptor table) {
        editor.transaction().storages().drop(table);
      }
    }
    edit().removeAll(dropped);
    return "DROP DATABASE";
  }

  /// Waits until no slot of the database is being read, even with `FORCE`. A reader that has just
  /// disconnected needs a moment to release its slot.
  private void awaitInactiveSlots(DatabaseDescriptor database) {
    SessionServices services = editor.session().services();
    for (int polls = 1; ; polls++) {
      long active =
          services.activity().sessions().replicationSlots().list().stream()
              .filter(slot -> slot.databaseId() == database.id() && slot.reader() != null)
              .count();
      if (active == 0) {
        return;
      }
      if (polls == POLLS_MAX) {
        throw new SqlError(
                SqlState.OBJECT_IN_USE,
                "database \"%s\" is used by an active logical replication slot"
                    .formatted(database.name()))
            .withDetail(
                active == 1
                    ? "There is 1 active slot."
                    : "There are %d active slots.".formatted(active));
      }
      services.clock().sleep(PAUSE_SECONDS);
    }
  }

  /// Waits until no other session uses the database. This only guards against mistakes. A session
  /// that connects afterwards is treated as for any concurrent DDL: its uncommitted work fails.
  ///
  /// @param force whether to terminate the sessions and ignore routers that do not respond
  private void awaitUnused(DatabaseDescriptor database, boolean force) {
    SessionServices services = editor.session().services();
    Set<Integer> terminated = new HashSet<>();
    for (int polls = 1; ; polls++) {
      Sessions.Listing listing = services.activity().sessions().list();
      List<Sessions.Report> others =
          listing.sessions().stream()
              .filter(each ->
                  each.peer().databaseId() == database.id()
                      && each.processId() != services.identity().processId())
              .toList();
      if (!force && !listing.silent().isEmpty()) {
        throw inUse(database)
            .withDetail(
                "It may be in use: there is no response from %s."
                    .formatted(String.join(", ", listing.silent())));
      }
      if (others.isEmpty()) {
        return;
      }
      if (polls == POLLS_MAX) {
        throw inUse(database)
            .withDetail(
                others.size() == 1
                    ? "There is 1 other session using the database."
                    : "There are %d other sessions using the database.".formatted(others.size()));
      }
      if (force) {
        terminate(others);
        // A client that reconnects at once must not hold the drop off. Like one that connects after
        // the last poll, it can commit nothing in a dropped database.
        if (polls > 1 && !Lists.any(others, each -> terminated.contains(each.processId()))) {
          return;
        }
        others.forEach(each -> terminated.add(each.processId()));
      }
      services.clock().sleep(PAUSE_SECONDS);
    }
  }

  private static SqlError inUse(DatabaseDescriptor database) {
    return new SqlError(
        SqlState.OBJECT_IN_USE,
        "database \"%s\" is being accessed by other users".formatted(database.name()));
  }

  private void terminate(List<Sessions.Report> sessions) {
    SessionPrivileges privileges = new SessionPrivileges(editor.snapshot(), editor.session());
    sessions.forEach(each -> privileges.requireSignal(each.processId(), each.peer().user()));
    for (Sessions.Report each : sessions) {
      var _ =
          editor
              .session()
              .services()
              .activity()
              .sessions()
              .signal(each.processId(), Sessions.Signal.TERMINATE);
    }
  }

  private DatabaseDescriptor requireOwned(ObjectRef object) {
    return requireOwned(((ObjectRef.Named) object).name().last());
  }

  private DatabaseDescriptor requireOwned(String name) {
    DatabaseDescriptor database = editor.snapshot().requireDatabase(name);
    editor.privilegeChecker().requireOwner(database.id());
    return database;
  }

  private boolean isCurrent(DatabaseDescriptor database) {
    return database.id() == editor.snapshot().database().id();
  }

  private static boolean isDefault(DatabaseDescriptor database) {
    return database.id() == DatabaseDescriptor.FIRST_ID;
  }

  /// @throws SqlError 42501 if the user lacks `CREATEDB`
  public static void requireCreateDb(PrivilegeChecker user, String action) {
    if (!user.mayCreateDatabases()) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to " + action);
    }
  }

  /// @throws SqlError 42P04 if a database has the name
  public static void requireNameUnused(CatalogSnapshot catalog, String name) {
    if (catalog.database(name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_DATABASE, "database \"%s\" already exists".formatted(name));
    }
  }

  private CatalogEdit edit() {
    return editor.transaction().edit();
  }
}
