package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.role.LimitChanges;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.ObjectCounts;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.Memberships;
import io.halcyon.sql.catalog.store.StorageMeter;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Checks the catalog change of one statement against limits, and refuses the changes by which a
/// tenant would escape them (docs/reference/tenant-limits.md#who-can-change-a-limit).
public final class LimitGuard {
  /// A copy of one of these would multiply it. New roles and databases inherit the others.
  private static final List<Limit> TOTALS =
      List.of(Limit.STORED_BYTES, Limit.OBJECTS, Limit.MEMORY);

  private final CatalogSnapshot before;
  private final CatalogEdit edit;
  private final int database;

  /// The login role and the current role.
  private final List<RoleDescriptor> actors;

  private LimitGuard(CatalogSnapshot before, CatalogEdit edit, SessionContext session) {
    this.before = before.whole();
    this.edit = edit;
    this.database = before.database().id();
    this.actors =
        Stream.of(SecurityContext.of(session).login(), session.user())
            .distinct()
            .flatMap(name -> Stream.ofNullable(before.role(name)))
            .filter(role -> !role.is(RoleDescriptor.Attribute.SUPERUSER))
            .toList();
  }

  /// Called when new objects have their owners. Gives new roles and databases their limits.
  ///
  /// @throws SqlError 42501 for an escape; 53400 for passing a limit
  public static void check(
      CatalogSnapshot before, CatalogEdit edit, SessionContext session, Storage cluster) {
    List<DescriptorDiff> changes = DescriptorDiff.between(before.whole(), edit.snapshot().whole());
    if (!changes.isEmpty() && !LimitChanges.isAdministrator(before, session)) {
      changes.forEach(new LimitGuard(before, edit, session)::check);
    }
    ObjectCounts.requireWithinLimits(before, edit.snapshot());
    StorageMeter.requireRoomForGained(
        cluster, before, edit.snapshot(), givenToLimitedRoles(before.whole(), changes));
  }

  /// Returns the existing tables that now belong to a role with a limit on stored bytes.
  private static List<Integer> givenToLimitedRoles(
      CatalogSnapshot before, List<DescriptorDiff> changes) {
    List<Integer> tables = new ArrayList<>();
    for (DescriptorDiff change : changes) {
      if (change.oldDescriptor() instanceof RoleDescriptor old
          && change.newDescriptor() instanceof RoleDescriptor now
          && Limits.of(old).has(Limit.STORED_BYTES)) {
        old.objectsDifferingIn(now).stream()
            .filter(id -> now.owns().contains(id) && !old.owns().contains(id))
            .filter(id -> before.find(id) instanceof TableDescriptor)
            .forEach(tables::add);
      }
    }
    return tables;
  }

  private void check(DescriptorDiff change) {
    Descriptor old = change.oldDescriptor();
    switch (change.newDescriptor()) {
      case null -> requireReleasable(change.latest(), "drop");
      case RoleDescriptor role when old == null -> inherit(role);
      case RoleDescriptor role -> {
        checkOwnership(change.oldRole(), role);
        checkLogin(change.oldRole(), role);
      }
      case DatabaseDescriptor created when old == null -> inherit(created);
      // No role records the objects of the first role.
      case Descriptor created when old == null -> requireLimitedOwner(created, actors);
      default -> {}
    }
  }

  /// A tenant may give up a limited database or role only if its replacement would be limited as
  /// much. It may have set `temp_file_limit` itself, so that one does not count.
  private void requireReleasable(Descriptor holder, String verb) {
    Limits limits = Limits.of(holder);
    for (Limit limit : Limit.ALL) {
      if (limit == Limit.TEMPORARY_BYTES || !restricts(limit, limits.get(limit))) {
        continue;
      }
      List<Limits> remaining = new ArrayList<>(Lists.map(actors, Limits::of));
      if (holder instanceof DatabaseDescriptor) {
        remaining.addAll(ofOwnedDatabases(edit.snapshot().whole(), holder.id()));
      }
      if (!Lists.any(remaining, each -> each.get(limit) <= limits.get(limit))) {
        throw denied("%s %s".formatted(verb, limits.holder()), limits, limit);
      }
    }
  }

  /// A weight above the default is a privilege.
  private static boolean restricts(Limit limit, long value) {
    return value < (limit == Limit.WEIGHT ? Limit.DEFAULT_WEIGHT : Limit.NONE);
  }

  private List<Limits> ofOwnedDatabases(CatalogSnapshot catalog, int except) {
    return actors.stream()
        .flatMap(actor -> Memberships.closure(actor.id(), catalog).stream())
        .flatMap(role -> ObjectCounts.objectsOf(catalog, role).stream())
        .filter(owned -> owned instanceof DatabaseDescriptor && owned.id() != except)
        .map(Limits::of)
        .toList();
  }

  /// A role with `CREATEROLE` could otherwise log in as one that is limited less.
  private void checkLogin(RoleDescriptor old, RoleDescriptor now) {
    if (Lists.any(actors, actor -> actor.id() == now.id())
        || (Objects.equals(old.password(), now.password())
            && (old.is(RoleDescriptor.Attribute.LOGIN)
                || !now.is(RoleDescriptor.Attribute.LOGIN)))) {
      return;
    }
    for (Limits limits : Lists.map(actors, Limits::of)) {
      for (Limit limit : Limit.ALL) {
        if (limit != Limit.TEMPORARY_BYTES
            && restricts(limit, limits.get(limit))
            && Limits.of(now).get(limit) > limits.get(limit)) {
          throw denied("change how role \"%s\" logs in".formatted(old.name()), limits, limit);
        }
      }
    }
  }

  private void checkOwnership(RoleDescriptor old, RoleDescriptor now) {
    CatalogSnapshot after = edit.snapshot().whole();
    for (int id : old.objectsDifferingIn(now)) {
      Descriptor object = after.find(id);
      if (object != null && old.owns().contains(id) && !now.owns().contains(id)) {
        requireReleasable(object, "change the owner of");
        requireLimitedOwner(object, List.of(old));
      }
    }
  }

  /// Objects count for their owner, so they must not pass to one for whom nothing is counted.
  private void requireLimitedOwner(Descriptor object, List<RoleDescriptor> from) {
    for (RoleDescriptor role : from) {
      Limits limits = Limits.of(role);
      for (Limit limit : List.of(Limit.OBJECTS, Limit.STORED_BYTES)) {
        if (!limits.has(limit)
            || ObjectCounts.weight(object) == 0
            || (limit == Limit.STORED_BYTES && !(object instanceof TableDescriptor))) {
          continue;
        }
        RoleDescriptor owner = edit.snapshot().whole().owner(object.id());
        if (!Limits.of(owner).has(limit)) {
          throw denied(
              "make role \"%s\" the owner of \"%s\"".formatted(owner.name(), object.name()),
              limits,
              limit);
        }
      }
    }
  }

  private void inherit(RoleDescriptor created) {
    List<Limits> sources = actors.stream().map(Limits::of).toList();
    for (Limits limits : sources) {
      for (Limit limit : TOTALS) {
        if (limits.has(limit)) {
          throw denied("create a role", limits, limit);
        }
      }
    }
    Map<String, String> settings = lowest(sources);
    if (!settings.isEmpty()) {
      edit.put(created.withSettings(settings));
    }
  }

  /// The new database takes the limits of the session's database and of those that the creator
  /// owns.
  private void inherit(DatabaseDescriptor created) {
    requireLimitedOwner(created, actors);
    List<Limits> sources = new ArrayList<>(List.of(Limits.of(before.find(database))));
    sources.addAll(ofOwnedDatabases(before, created.id()));
    for (Limits limits : sources) {
      for (Limit limit : TOTALS) {
        if (limits.has(limit) && actors.stream().noneMatch(role -> Limits.of(role).has(limit))) {
          throw denied("create a database", limits, limit);
        }
      }
    }
    Map<String, String> settings = lowest(sources);
    if (!settings.isEmpty()) {
      edit.put(created.withSettings(RoleDescriptor.PUBLIC, settings));
    }
  }

  private static Map<String, String> lowest(List<Limits> sources) {
    Map<String, String> settings = new HashMap<>();
    for (Limit limit : Limit.ALL) {
      long value = sources.stream().mapToLong(each -> each.get(limit)).min().orElse(Limit.NONE);
      if (restricts(limit, value)) {
        settings.put(limit.setting(), limit.format(value));
      }
    }
    return settings;
  }

  private static SqlError denied(String action, Limits limits, Limit limit) {
    return new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to " + action)
        .withDetail("That would get around %s.".formatted(limits.describe(limit)))
        .withHint("Ask a superuser.");
  }
}
