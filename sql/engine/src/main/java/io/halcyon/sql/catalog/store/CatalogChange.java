package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.RecordedReferences;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The committed difference between two versions of the catalog, which is applied to the catalog of
/// a transaction that has changed the first version independently; see {@link Footprint}.
///
/// Roles, databases and schemas hold several {@link CatalogItem}s in one descriptor, so both sides
/// may have changed them. They are merged item by item. Immutable.
final class CatalogChange {
  private final CatalogSnapshot before;
  private final CatalogSnapshot after;
  private final List<DescriptorDiff> changes;

  CatalogChange(CatalogSnapshot from, CatalogSnapshot to) {
    this.before = from.whole();
    this.after = to.whole();
    this.changes = DescriptorDiff.between(before, after);
  }

  /// Applies this change to the catalog that an independent change has produced.
  ///
  /// @throws SqlError 40001 if the memberships of both together are not allowed
  CatalogSnapshot appliedTo(CatalogSnapshot other) {
    List<Descriptor> written = new ArrayList<>();
    List<Integer> removed = new ArrayList<>();
    for (DescriptorDiff change : changes) {
      int id = change.latest().id();
      Descriptor old = change.oldDescriptor();
      Descriptor theirs = change.newDescriptor();
      Descriptor own = other.whole().find(id);
      if (theirs == null) {
        removed.add(id);
      } else if (old == null) {
        written.add(theirs);
      } else if (own != null) {
        written.add(merged(old, own, theirs));
      }
    }
    CatalogSnapshot both = other.at(after.version(), written, removed);
    for (Descriptor object : written) {
      RecordedReferences references = after.references().current(object.id());
      if (references != null) {
        both.references().record(references, !after.references().unstored().contains(object.id()));
      }
    }
    if (Lists.any(changes, CatalogChange::addsToRole)) {
      for (int id : other.changedIds(before)) {
        if (other.find(id) instanceof RoleDescriptor role) {
          requireMembershipsAllowed(role, both);
        }
      }
    }
    return both;
  }

  private static Descriptor merged(Descriptor old, Descriptor own, Descriptor theirs) {
    return switch (own) {
      case RoleDescriptor role -> merged((RoleDescriptor) old, role, (RoleDescriptor) theirs);
      case DatabaseDescriptor database ->
          redefined((DatabaseDescriptor) old, database, (DatabaseDescriptor) theirs)
              .withSettings(
                  merged(
                          ((DatabaseDescriptor) old).settings().entrySet(),
                          database.settings().entrySet(),
                          ((DatabaseDescriptor) theirs).settings().entrySet())
                      .stream()
                      .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
      case SchemaDescriptor schema when !SchemaDescriptor.isTemporary(schema) ->
          redefined((SchemaDescriptor) old, schema, (SchemaDescriptor) theirs)
              .withExtensions(
                  merged(
                      ((SchemaDescriptor) old).extensions(),
                      schema.extensions(),
                      ((SchemaDescriptor) theirs).extensions()));
      default -> theirs;
    };
  }

  private static RoleDescriptor merged(
      RoleDescriptor old, RoleDescriptor own, RoleDescriptor theirs) {
    RoleDescriptor merged =
        redefined(old, own, theirs)
            .withObjectsOf(own)
            .memberOf(Set.of())
            .withDefaults(Set.copyOf(merged(old.defaults(), own.defaults(), theirs.defaults())))
            .withSettings((old.settings().equals(own.settings()) ? theirs : own).settings());
    for (int group : own.groups()) {
      merged = merged.withMembershipOf(own, group);
    }
    for (int group : old.groupsDifferingIn(theirs)) {
      merged = merged.withMembershipOf(theirs, group);
    }
    for (int object : old.objectsDifferingIn(theirs)) {
      merged = merged.with(theirs.grantOn(object));
    }
    return merged;
  }

  /// Returns their elements, with the own additions and removals.
  private static <T> List<T> merged(Collection<T> old, Collection<T> own, Collection<T> theirs) {
    List<T> merged =
        new ArrayList<>(Lists.filter(theirs, each -> own.contains(each) || !old.contains(each)));
    merged.addAll(Lists.filter(own, each -> !old.contains(each) && !theirs.contains(each)));
    return merged;
  }

  /// Returns the side that has changed the object's definition, which at most one has.
  private static <D extends Descriptor> D redefined(D old, D own, D theirs) {
    return Footprints.definition(old).equals(Footprints.definition(own)) ? theirs : own;
  }

  private static boolean addsToRole(DescriptorDiff change) {
    return change.oldDescriptor() instanceof RoleDescriptor old
        && change.newDescriptor() instanceof RoleDescriptor now
        && !(old.memberOf().containsAll(now.memberOf())
            && old.attributes().containsAll(now.attributes()));
  }

  /// Memberships must form no cycle, and only a superuser may alter or join a role that leads to a
  /// superuser. Both depend on paths of memberships, to which any change may add.
  private void requireMembershipsAllowed(RoleDescriptor own, CatalogSnapshot both) {
    @Nullable RoleDescriptor old = (RoleDescriptor) before.find(own.id());
    Set<Integer> joined = new HashSet<>(own.memberOf());
    if (old != null) {
      joined.removeAll(old.memberOf());
      if (!Footprints.definition(old).equals(Footprints.definition(own))
          || !old.settings().equals(own.settings())) {
        requireNotPromoted(old);
      }
    }
    for (int group : joined) {
      if (Memberships.closure(group, both).contains(own.id())) {
        throw Footprint.conflict("Role \"%s\" would be a member of itself.", own.name());
      }
      if (before.find(group) instanceof RoleDescriptor known) {
        requireNotPromoted(known);
      }
    }
  }

  private void requireNotPromoted(RoleDescriptor role) {
    if (Memberships.reachesSuperuser(role.id(), after)
        && !Memberships.reachesSuperuser(role.id(), before)) {
      throw Footprint.conflict("It gave role \"%s\" the rights of a superuser.", role.name());
    }
  }
}
