package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A role: a user, a group, or both. Ownership and privileges are recorded with the role, by object
/// id. Ids are never reused, so leftover entries for a dropped object have no effect.
///
/// @param password the password verifier (`sql.auth.login.ScramVerifier`); null if there is none
/// @param connections the session limit at each router; {@link #UNLIMITED} for none
/// @param requests the limit on requests per second at each router; 0 for none
/// @param memberOf the ids of the roles whose privileges it has
/// @param memberships those of its memberships that are not {@linkplain Membership#PLAIN plain},
///   and the admin options that it has on roles of which it is no member
/// @param privileges its privileges on objects that it does not own
/// @param validUntil when its password expires, as a `timestamptz`; null for never
/// @param owns the objects that it owns; objects that no role lists belong to the first role
/// @param keys its privileges on the keys of the key-value interface, by key prefix in hexadecimal
/// @param defaults the privileges that it receives on objects that other roles create in future
/// @param settings its initial session settings, in any database
/// @param forgone the privileges that have been revoked from it on objects that it owns, and from
///   {@link #PUBLIC} on types
/// @param entries the privileges that are not {@linkplain AclEntry#plain plain}
/// @param destinations the names of the destinations to which it may write feeds
public record RoleDescriptor(
    int id,
    String name,
    Set<Attribute> attributes,
    @Nullable String password,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long validUntil,
    int connections,
    int requests,
    Set<Integer> memberOf,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Membership> memberships,
    Map<Integer, Set<Privilege>> privileges,
    Set<Integer> owns,
    Map<String, Set<KeyRight>> keys,
    Set<DefaultPrivilege> defaults,
    Map<String, String> settings,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Set<Privilege>> forgone,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Set<AclEntry>> entries,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> destinations)
    implements Descriptor {
  public static final int UNLIMITED = -1;
  private static final int FIRST_ID = 10;
  private static final int KEY_VALUE_ID = 11;
  private static final Map<String, Set<KeyRight>> ALL_KEYS =
      Map.of("", EnumSet.allOf(KeyRight.class));

  /// The pseudo-role that includes all roles.
  public static final RoleDescriptor PUBLIC =
      of(9, "public", Set.of()).with(SchemaDescriptor.PUBLIC.id(), Set.of(Privilege.USAGE));

  /// The superuser of a new cluster, with the OID of PostgreSQL's first role.
  public static final RoleDescriptor FIRST =
      of(FIRST_ID, "halcyon", Set.of(Attribute.SUPERUSER, Attribute.LOGIN, Attribute.CREATE_ROLE));

  /// The role whose members may read and write all keys of the key-value interface.
  public static final RoleDescriptor KEY_VALUE =
      of(KEY_VALUE_ID, "halcyon_kv", Set.of()).withKeys("", EnumSet.allOf(KeyRight.class));

  /// How a role is a member of another.
  ///
  /// @param grantor the id of a role, which may have been dropped since
  /// @param admin whether the member may grant and revoke the membership of others
  public record Membership(int grantor, boolean admin) {
    public static final Membership PLAIN = new Membership(FIRST_ID, false);
  }

  /// An attribute of a role, which members do not inherit.
  public enum Attribute {
    SUPERUSER,
    LOGIN,
    CREATE_ROLE,
    CREATE_DATABASE,
    BYPASS_ROW_SECURITY,
    /// The role has the privileges of the roles that it is a member of only after `SET ROLE`.
    NO_INHERIT,
    /// The role may use replication slots, and so read all published changes.
    REPLICATION
  }

  /// A privilege on an object, in PostgreSQL's order.
  public enum Privilege {
    INSERT('a'),
    SELECT('r'),
    UPDATE('w'),
    DELETE('d'),
    TRUNCATE('D'),
    REFERENCES('x'),
    TRIGGER('t'),
    /// All roles have it on a function that is not {@linkplain FunctionDescriptor#restricted
    /// restricted}.
    EXECUTE('X'),
    USAGE('U'),
    CREATE('C'),
    TEMPORARY('T'),
    CONNECT('c');

    /// The privilege's letter in an `aclitem`.
    public final char letter;

    Privilege(char letter) {
      this.letter = letter;
    }

    /// @param word in upper case
    public boolean isCalled(String word) {
      return name().equals(word) || (this == TEMPORARY && word.equals("TEMP"));
    }
  }

  /// A privilege on keys.
  public enum KeyRight {
    READ,
    WRITE
  }

  public RoleDescriptor {
    attributes = Set.copyOf(attributes);
    memberOf = Set.copyOf(memberOf);
    memberships = memberships == null ? Map.of() : Map.copyOf(memberships);
    privileges = IdMap.copyOf(privileges);
    owns = IdSet.copyOf(owns);
    // Roles that were stored before these privileges existed have none.
    keys = keys == null ? (id == KEY_VALUE_ID ? ALL_KEYS : Map.of()) : Map.copyOf(keys);
    defaults = defaults == null ? Set.of() : Set.copyOf(defaults);
    settings = settings == null ? Map.of() : Map.copyOf(settings);
    forgone = forgone == null ? IdMap.empty() : IdMap.copyOf(forgone);
    entries = entries == null ? IdMap.empty() : IdMap.copyOf(entries);
    destinations = destinations == null ? Set.of() : Set.copyOf(destinations);
  }

  /// Returns a role without a password, limits, memberships or privileges.
  public static RoleDescriptor of(int id, String name, Set<Attribute> attributes) {
    return new RoleDescriptor(
        id,
        name,
        attributes,
        null,
        null,
        UNLIMITED,
        0,
        Set.of(),
        Map.of(),
        Map.of(),
        Set.of(),
        Map.of(),
        Set.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        null,
        Set.of());
  }

  /// Returns whether this is a built-in role, which always exists.
  public boolean isBuiltIn() {
    return id < CatalogSnapshot.FIRST_USER_ID;
  }

  public boolean is(Attribute attribute) {
    return attributes.contains(attribute);
  }

  public RoleDescriptor named(String newName) {
    Builder builder = new Builder(this);
    builder.name = newName;
    return builder.build();
  }

  public RoleDescriptor with(Set<Attribute> others, @Nullable String verifier) {
    Builder builder = new Builder(this);
    builder.attributes = others;
    builder.password = verifier;
    return builder.build();
  }

  public RoleDescriptor expiring(@Nullable Long at) {
    Builder builder = new Builder(this);
    builder.validUntil = at;
    return builder.build();
  }

  /// Returns the password verifier; null if there is none or it has expired at the given time.
  public @Nullable String passwordAt(long epochMillis) {
    return validUntil != null && validUntil < Calendar.ofUnixMillis(epochMillis) ? null : password;
  }

  public RoleDescriptor limited(int connectionsMax, int requestsMax) {
    Builder builder = new Builder(this);
    builder.connections = connectionsMax;
    builder.requests = requestsMax;
    return builder.build();
  }

  public RoleDescriptor memberOf(Set<Integer> roles) {
    Builder builder = new Builder(this);
    builder.memberOf = roles;
    builder.memberships = new HashMap<>(memberships);
    builder.memberships.keySet().retainAll(roles);
    return builder.build();
  }

  /// Returns the role's direct membership in a group; null if it has none.
  public @Nullable Membership membershipIn(int group) {
    return memberOf.contains(group) ? memberships.getOrDefault(group, Membership.PLAIN) : null;
  }

  /// Returns whether the role itself has the admin option on a group.
  public boolean administers(int group) {
    return memberships.getOrDefault(group, Membership.PLAIN).admin();
  }

  /// Returns who granted the role's membership or admin option in a group; the first role if it has
  /// neither.
  public int grantorIn(int group) {
    return memberships.getOrDefault(group, Membership.PLAIN).grantor();
  }

  /// @param membership null to end it
  public RoleDescriptor withMembership(int group, @Nullable Membership membership) {
    Builder builder = new Builder(this);
    builder.memberOf = new HashSet<>(memberOf);
    var _ = membership == null ? builder.memberOf.remove(group) : builder.memberOf.add(group);
    builder.memberships = new HashMap<>(memberships);
    builder.memberships.compute(
        group, (_, _) -> Membership.PLAIN.equals(membership) ? null : membership);
    return builder.build();
  }

  /// Returns a copy that has the admin option on a group, and is no member of it.
  public RoleDescriptor onlyAdministering(int group, int grantor) {
    Builder builder = new Builder(withMembership(group, null));
    builder.memberships = new HashMap<>(memberships);
    builder.memberships.put(group, new Membership(grantor, true));
    return builder.build();
  }

  /// Returns a copy with the membership and admin option that another version has in a group.
  public RoleDescriptor withMembershipOf(RoleDescriptor other, int group) {
    Membership membership = other.membershipIn(group);
    return membership == null && other.administers(group)
        ? onlyAdministering(group, other.grantorIn(group))
        : withMembership(group, membership);
  }

  /// Returns the groups of which the role is a member or an administrator.
  public List<Integer> groups() {
    return Stream.concat(memberOf.stream(), memberships.keySet().stream()).distinct().toList();
  }

  /// Returns the groups in which another version of this role has a different membership or admin
  /// option.
  public List<Integer> groupsDifferingIn(RoleDescriptor other) {
    return Stream.concat(groups().stream(), other.groups().stream())
        .distinct()
        .filter(group ->
            administers(group) != other.administers(group)
                || grantorIn(group) != other.grantorIn(group)
                || !Objects.equals(membershipIn(group), other.membershipIn(group)))
        .toList();
  }

  public RoleDescriptor owning(Set<Integer> objects) {
    return ownerOf(IdSet.copyOf(owns).with(objects, true));
  }

  public RoleDescriptor disowning(Set<Integer> objects) {
    return ownerOf(IdSet.copyOf(owns).with(objects, false));
  }

  private RoleDescriptor ownerOf(Set<Integer> objects) {
    Builder builder = new Builder(this);
    builder.owns = objects;
    return builder.build();
  }

  /// Returns a copy with other privileges on an object.
  public RoleDescriptor with(int object, Set<Privilege> allowed) {
    Builder builder = new Builder(this);
    builder.privileges = replacing(privileges, object, allowed);
    return builder.build();
  }

  /// Returns the privileges that have been revoked from this role on an object that it owns.
  public Set<Privilege> forgoneOn(int object) {
    return forgone.getOrDefault(object, Set.of());
  }

  /// Returns a copy that has all privileges on an owned object except `revoked`.
  public RoleDescriptor forgoing(int object, Set<Privilege> revoked) {
    Builder builder = new Builder(this);
    builder.forgone = replacing(forgone, object, revoked);
    return builder.build();
  }

  /// Returns whether the role has a privilege directly, by ownership or by a grant.
  public boolean has(Privilege privilege, int object) {
    return (owns.contains(object) && !forgoneOn(object).contains(privilege))
        || privileges.getOrDefault(object, Set.of()).contains(privilege)
        || Lists.any(entriesOn(object), each -> each.covers(privilege, AclEntry.WHOLE));
  }

  public Set<AclEntry> entriesOn(int object) {
    return entries.getOrDefault(object, Set.of());
  }

  public RoleDescriptor withEntries(int object, Set<AclEntry> others) {
    Builder builder = new Builder(this);
    builder.entries = replacing(entries, object, others);
    return builder.build();
  }

  private static <T> Map<Integer, Set<T>> replacing(
      Map<Integer, Set<T>> sets, int object, Set<T> values) {
    return IdMap.copyOf(sets).with(object, values.isEmpty() ? null : Set.copyOf(values));
  }

  public Grant grantOn(int object) {
    return new Grant(
        id,
        object,
        owns.contains(object),
        privileges.getOrDefault(object, Set.of()),
        forgoneOn(object),
        entriesOn(object));
  }

  public RoleDescriptor with(Grant grant) {
    return ownerOf(IdSet.copyOf(owns).with(List.of(grant.object()), grant.owns()))
        .with(grant.object(), grant.privileges())
        .forgoing(grant.object(), grant.forgone())
        .withEntries(grant.object(), grant.entries());
  }

  /// Returns a copy with the ownership and object privileges of another version of this role.
  public RoleDescriptor withObjectsOf(RoleDescriptor other) {
    Builder builder = new Builder(this);
    builder.privileges = other.privileges;
    builder.owns = other.owns;
    builder.forgone = other.forgone;
    builder.entries = other.entries;
    return builder.build();
  }

  /// Returns the objects on which another version of this role has a different {@link Grant}.
  public List<Integer> objectsDifferingIn(RoleDescriptor other) {
    Set<Integer> ids = new TreeSet<>(IdSet.copyOf(owns).diff(IdSet.copyOf(other.owns)));
    ids.addAll(IdMap.copyOf(privileges).diff(IdMap.copyOf(other.privileges)));
    ids.addAll(IdMap.copyOf(forgone).diff(IdMap.copyOf(other.forgone)));
    ids.addAll(IdMap.copyOf(entries).diff(IdMap.copyOf(other.entries)));
    return ids.stream().filter(object -> !grantOn(object).equals(other.grantOn(object))).toList();
  }

  /// Returns a copy with other privileges on the keys with a prefix.
  public RoleDescriptor withKeys(String prefix, Set<KeyRight> allowed) {
    Builder builder = new Builder(this);
    builder.keys = new HashMap<>(keys);
    builder.keys.compute(prefix, (_, _) -> allowed.isEmpty() ? null : Set.copyOf(allowed));
    return builder.build();
  }

  public RoleDescriptor withDestinations(Set<String> others) {
    Builder builder = new Builder(this);
    builder.destinations = others;
    return builder.build();
  }

  public RoleDescriptor withDefaults(Set<DefaultPrivilege> others) {
    Builder builder = new Builder(this);
    builder.defaults = others;
    return builder.build();
  }

  public RoleDescriptor withSettings(Map<String, String> others) {
    Builder builder = new Builder(this);
    builder.settings = others;
    return builder.build();
  }

  /// Returns a copy without ownership and object privileges.
  public RoleDescriptor withoutObjects() {
    Builder builder = new Builder(this);
    builder.privileges = Map.of();
    builder.owns = Set.of();
    builder.forgone = Map.of();
    builder.entries = Map.of();
    return builder.build();
  }

  /// Returns a copy without the privileges granted on keys, on destinations and on the objects visible in a
  /// database.
  public RoleDescriptor unprivilegedIn(CatalogSnapshot database) {
    Builder builder = new Builder(this);
    builder.privileges = new HashMap<>(privileges);
    builder.privileges.keySet().removeIf(object -> database.find(object) != null);
    builder.keys = Map.of();
    builder.destinations = Set.of();
    builder.defaults = new HashSet<>(defaults);
    builder.defaults.removeIf(each -> each.holdsIn(database));
    return builder.build();
  }

  /// Omits the password verifier.
  @Override
  public String toString() {
    return "role " + name;
  }

  /// A mutable copy, so that only one place has to carry all fields over.
  private static final class Builder {
    private final int id;
    private String name;
    private Set<Attribute> attributes;
    private @Nullable String password;
    private @Nullable Long validUntil;
    private int connections;
    private int requests;
    private Set<Integer> memberOf;
    private Map<Integer, Membership> memberships;
    private Map<Integer, Set<Privilege>> privileges;
    private Set<Integer> owns;
    private Map<String, Set<KeyRight>> keys;
    private Set<DefaultPrivilege> defaults;
    private Map<String, String> settings;
    private Map<Integer, Set<Privilege>> forgone;
    private Map<Integer, Set<AclEntry>> entries;
    private @Nullable String comment;
    private Set<String> destinations;

    Builder(RoleDescriptor from) {
      id = from.id;
      name = from.name;
      attributes = from.attributes;
      password = from.password;
      validUntil = from.validUntil;
      connections = from.connections;
      requests = from.requests;
      memberOf = from.memberOf;
      memberships = from.memberships;
      privileges = from.privileges;
      owns = from.owns;
      keys = from.keys;
      defaults = from.defaults;
      settings = from.settings;
      forgone = from.forgone;
      entries = from.entries;
      comment = from.comment;
      destinations = from.destinations;
    }

    RoleDescriptor build() {
      return new RoleDescriptor(
          id,
          name,
          attributes,
          password,
          validUntil,
          connections,
          requests,
          memberOf,
          memberships,
          privileges,
          owns,
          keys,
          defaults,
          settings,
          forgone,
          entries,
          comment,
          destinations);
    }
  }
}
