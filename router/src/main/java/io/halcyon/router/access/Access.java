package io.halcyon.router.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.load.BackgroundTimer;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PeerRole;
import io.halcyon.sql.auth.login.PasswordHashes;
import io.halcyon.sql.auth.login.ScramVerifier;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.Tenants;
import io.halcyon.sql.catalog.store.KeyQuotas;
import io.halcyon.sql.catalog.store.StorageMeter;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.UsageTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authenticates and authorizes clients by the roles in the catalog. Without TLS every client is
/// trusted, because none could prove its identity.
///
/// The roles are reloaded periodically ({@link #startRefreshing}). While reloading fails, the
/// cached roles apply for long enough to outlast an election. They then allow nothing, because a
/// revocation may have been missed.
///
/// Methods may block. Thread-safe.
public final class Access {
  private static final Logger log = LoggerFactory.getLogger(Access.class);

  private static final Duration ROLES_REFRESH_INTERVAL = Duration.ofSeconds(1);

  /// A revoked privilege must soon take effect, even on a router that lacks CPU.
  private static final int SLOWDOWN_MAX = 5;

  /// Twice the longest interval between reloads.
  private static final long ROLES_AGE_MAX_NANOS =
      ROLES_REFRESH_INTERVAL.multipliedBy(2 * SLOWDOWN_MAX).toNanos();

  private static final int VERIFIED_PASSWORDS_MAX = 10_000;

  private final Supplier<CatalogSnapshot> catalog;
  private final PhysicalClock clock;
  private final boolean open;
  private final AuditTrail trail;
  private final boolean countsAccesses;
  private final RequestRates rates = new RequestRates();
  private final long secret = Randomness.identity();
  private final ScramVerifier dummyVerifier =
      ScramVerifier.of(Long.toHexString(Randomness.identity()));
  private final Map<String, VerifiedPassword> verifiedPasswords = new ConcurrentHashMap<>();
  private final Map<String, Integer> sessions = new ConcurrentHashMap<>();
  private final ReentrantLock reading = new ReentrantLock();
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile @Nullable CachedRoles cached;
  private volatile @Nullable UsageTable usage;
  private volatile @Nullable StorageMeter meter;
  private volatile KeyGuard openGuard = KeyGuard.OPEN;

  @GuardedBy("reading")
  private @Nullable LoadFailure failed;

  /// A cached password that has been verified. A full verification takes milliseconds.
  private record VerifiedPassword(String verifier, ByteBuffer digest) {}

  /// The cached roles, and the key privileges of the users that have accessed keys.
  private record CachedRoles(
      CatalogSnapshot catalog, long atNanos, Map<Integer, KeyPrivileges> keys) {
    KeyPrivileges keys(int role) {
      return keys.computeIfAbsent(role, id -> PrivilegeChecker.ofRole(catalog, id).keyPrivileges());
    }
  }

  /// A failed attempt to load the roles.
  private record LoadFailure(Failure why, long atNanos) {}

  /// @param catalog reads the current catalog
  /// @param open whether every client is trusted
  /// @param countsAccesses whether each user's accesses to tables and keys go to the audit log
  public Access(
      Supplier<CatalogSnapshot> catalog,
      PhysicalClock clock,
      boolean open,
      AuditTrail trail,
      boolean countsAccesses) {
    this.catalog = catalog;
    this.clock = clock;
    this.open = open;
    this.trail = trail;
    this.countsAccesses = countsAccesses;
  }

  public boolean isOpen() {
    return open;
  }

  public AuditTrail trail() {
    return trail;
  }

  /// Starts reloading the roles once a second, so that privilege changes soon apply to connected
  /// clients.
  ///
  /// @return a task that stops it
  public Runnable startRefreshing(ScheduledExecutorService timer) {
    return BackgroundTimer.start(
            timer::schedule,
            ROLES_REFRESH_INTERVAL,
            () -> Math.min(SLOWDOWN_MAX, SystemClock.INSTANCE.slowdown()),
            () -> Thread.ofVirtual().name("halcyon-access").start(this::refresh))
        ::close;
  }

  private void refresh() {
    if (!refreshing.compareAndSet(false, true)) {
      return; // the previous reload is still in progress
    }
    try {
      var _ = loadRoles();
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("why", e.failure().message()).log("roles not read");
    } finally {
      refreshing.set(false);
    }
  }

  /// Returns roles that are recent enough to grant access, but not to deny it.
  private CachedRoles recentRoles() {
    CachedRoles last = lastRoles();
    return isRecent(last) ? last : loadRoles();
  }

  private boolean isRecent(CachedRoles roles) {
    return clock.monotonicNanos() - roles.atNanos() <= ROLES_AGE_MAX_NANOS;
  }

  /// Returns the roles that were read last, of any age. Blocks only until they are first loaded,
  /// which happens before any client is admitted.
  private CachedRoles lastRoles() {
    CachedRoles last = cached;
    return last == null ? loadRoles() : last;
  }

  /// Loads the current roles. A caller that waited for another thread's load shares its result or
  /// failure, if that load began after this call.
  private CachedRoles loadRoles() {
    long asked = clock.monotonicNanos();
    reading.lock();
    try {
      CachedRoles last = cached;
      if (last != null && last.atNanos() > asked) {
        return last;
      }
      if (failed != null && failed.atNanos() > asked) {
        throw new HalcyonException(failed.why());
      }
      long began = clock.monotonicNanos();
      CatalogSnapshot read;
      try {
        read = catalog.get();
      } catch (HalcyonException e) {
        failed = new LoadFailure(e.failure(), began);
        throw e;
      }
      StorageMeter limits = meter;
      if (limits != null) {
        var _ = limits.hasLimits(read);
      }
      boolean same = last != null && last.catalog() == read;
      CachedRoles current =
          new CachedRoles(
              read, began, same && last != null ? last.keys() : new ConcurrentHashMap<>());
      cached = current;
      return current;
    } finally {
      reading.unlock();
    }
  }

  /// Returns whether a certificate with this common name may log in as `user`. Nodes and routers
  /// can access all data anyway, so their certificates are accepted for the bootstrap superuser.
  public static boolean certifies(String commonName, String user) {
    return commonName.equals(user)
        || (user.equals(RoleDescriptor.FIRST.name()) && PeerRole.isMember(commonName));
  }

  /// Admits a node or router as the bootstrap superuser. It can access all data anyway, so it needs
  /// no recent roles, and lets operators examine a cluster whose catalog is unavailable.
  public Caller admitMember(String from) {
    String user = RoleDescriptor.FIRST.name();
    return mayLogIn(lastRoles().catalog().role(user))
        ? new Caller(user, true, from)
        : admit(user, from);
  }

  /// Admits an authenticated user.
  ///
  /// @param from the client's address
  /// @throws SqlError 28000 if the role does not exist or may not log in
  public Caller admit(String user, String from) {
    if (mayLogIn(recentRoles().catalog().role(user))) {
      return new Caller(user, true, from);
    }
    RoleDescriptor role = loadRoles().catalog().role(user);
    if (mayLogIn(role)) {
      return new Caller(user, true, from);
    }
    throw new SqlError(
        SqlState.INVALID_AUTHORIZATION,
        role == null
            ? "role \"%s\" does not exist".formatted(user)
            : "role \"%s\" is not permitted to log in".formatted(user));
  }

  private static boolean mayLogIn(@Nullable RoleDescriptor role) {
    return role != null && role.is(Attribute.LOGIN);
  }

  /// Returns whether an admitted caller may administer the cluster, by the cached roles.
  public boolean isAdministrator(Caller caller) {
    return open || isAuthorized(caller, RequestCategory.ADMINISTRATION, lastRoles());
  }

  /// Returns the error for a wrong password.
  public static SqlError wrongPassword(String user) {
    return new SqlError(
        SqlState.INVALID_PASSWORD,
        "password authentication failed for user \"%s\"".formatted(user));
  }

  /// Returns the current verifier of a user's password. If the user has no password or it has
  /// expired, returns a verifier that matches nothing, so that clients cannot enumerate users.
  public ScramVerifier verifier(String user) {
    return verifier(user, loadRoles().catalog());
  }

  private ScramVerifier verifier(String user, CatalogSnapshot catalog) {
    RoleDescriptor role = catalog.role(user);
    String stored = role == null ? null : role.passwordAt(clock.millis());
    return stored == null ? dummyVerifier : ScramVerifier.parse(stored).orElse(dummyVerifier);
  }

  /// Authenticates a user by password and admits the user.
  ///
  /// Releases up to 0.2.0 imported an MD5 hash from a dump as the password itself. Such a role is
  /// refused with both the hash and the real password, and the error explains the fix.
  ///
  /// @throws SqlError if the password is wrong, or the role may not log in
  public Caller admit(Login login, String from) {
    String user = login.user();
    if (PasswordHashes.isHash(login.password())) {
      throw needsNewPassword(user, "a password hash is not a password");
    }
    if (!matches(login, recentRoles().catalog()) && !matches(login, loadRoles().catalog())) {
      throw verifier(user, lastRoles().catalog())
              .matches(PasswordHashes.md5(user, login.password()))
          ? needsNewPassword(user, "the password was imported as an MD5 hash")
          : wrongPassword(user);
    }
    return admit(user, from);
  }

  private static SqlError needsNewPassword(String user, String why) {
    return new SqlError(
        SqlState.INVALID_PASSWORD,
        ("password authentication failed for user \"%s\": %s; have an administrator set the"
                + " password with ALTER ROLE")
            .formatted(user, why));
  }

  private boolean matches(Login login, CatalogSnapshot catalog) {
    ScramVerifier verifier = verifier(login.user(), catalog);
    VerifiedPassword right = new VerifiedPassword(verifier.text(), digest(login.password()));
    if (right.equals(verifiedPasswords.get(login.user()))) {
      return true;
    }
    boolean matches = verifier.matches(login.password());
    if (matches) {
      if (verifiedPasswords.size() >= VERIFIED_PASSWORDS_MAX) {
        verifiedPasswords.clear();
      }
      verifiedPasswords.put(login.user(), right);
    }
    return matches;
  }

  private ByteBuffer digest(String password) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      sha.update(ByteBuffer.allocate(Long.BYTES).putLong(0, secret));
      return ByteBuffer.wrap(sha.digest(password.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no SHA-256", e);
    }
  }

  /// Counts a session against the role's connection limit.
  ///
  /// @return a handle to close when the session ends
  /// @throws SqlError 53300 if the role has reached its limit
  public SessionSlot acquireSessionSlot(Caller caller) {
    return acquireSessionSlot(
        caller, caller.authenticated() ? lastRoles().catalog().role(caller.name()) : null);
  }

  /// The same, with the caller's role as it has just been read; null for no limit.
  public SessionSlot acquireSessionSlot(Caller caller, @Nullable RoleDescriptor role) {
    String user = caller.name();
    int most =
        role == null
                || role.connections() == RoleDescriptor.UNLIMITED
                || role.is(Attribute.SUPERUSER)
            ? Integer.MAX_VALUE
            : role.connections();
    if (sessions.merge(user, 1, Integer::sum) > most) {
      releaseSessionSlot(user);
      throw new SqlError(
          SqlState.TOO_MANY_CONNECTIONS, "too many connections for role \"%s\"".formatted(user));
    }
    return () -> releaseSessionSlot(user);
  }

  /// One session's slot in its role's connection limit.
  @FunctionalInterface
  public interface SessionSlot extends AutoCloseable {
    @Override
    void close();
  }

  private void releaseSessionSlot(String user) {
    sessions.computeIfPresent(user, (_, count) -> count == 1 ? null : count - 1);
  }

  /// Checks that a caller is authorized for a category of requests.
  ///
  /// @throws SqlError 42501 if the caller is not
  public void require(Caller caller, RequestCategory category) {
    // The bootstrap superuser cannot lose that attribute.
    boolean bootstrap = caller.name().equals(RoleDescriptor.FIRST.name());
    if (!isAuthorized(caller, category, bootstrap ? lastRoles() : recentRoles())
        && !isAuthorized(caller, category, loadRoles())) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          category == RequestCategory.KEY_VALUE
              ? "permission denied for keys: GRANT READ ON KEYS 'prefix' TO \"%s\" allows some, GRANT halcyon_kv all"
                  .formatted(caller.name())
              : "permission denied: only superusers administer the cluster");
    }
  }

  private static boolean isAuthorized(Caller caller, RequestCategory category, CachedRoles roles) {
    return switch (category) {
      case SQL -> true;
      case KEY_VALUE ->
          !roles.keys(Tenants.of(roles.catalog(), 0, caller.name()).role()).allowsNone();
      case ADMINISTRATION -> PrivilegeChecker.of(roles.catalog(), caller.name()).isSuperuser();
    };
  }

  /// Returns the guard that authorizes a caller's key accesses.
  public KeyGuard guard(Caller caller) {
    return open ? openGuard : new KeyGuard(this, caller, usage);
  }

  /// Sets where the requests of key-value callers are counted. Call it before any is served.
  public void countIn(UsageTable table) {
    usage = table;
    openGuard = new KeyGuard(null, Caller.ANONYMOUS, table);
  }

  /// Sets what knows the limits on stored bytes. Call it before any caller is served.
  public void limitBy(StorageMeter limits) {
    meter = limits;
  }

  /// Returns the limits on a key-value caller's puts, by the cached roles. Never blocks.
  KeyQuotas keyQuotas(Tenant tenant) {
    StorageMeter limits = meter;
    return limits == null ? KeyQuotas.NONE : limits.keyQuotasOf(tenant.role());
  }

  /// Returns the audit and quota hook of a caller's session. Accesses to objects outside the
  /// default database are counted with the database name as a prefix.
  public AuditAndQuotaHook sessionHook(
      Caller caller, int processId, DatabaseDescriptor database, AdmissionGate gate) {
    String place = database.id() == DatabaseDescriptor.FIRST_ID ? "" : database.name() + ".";
    return new SessionHook(
        this, caller, caller.actor(Integer.toString(processId), database.name()), place, gate);
  }

  Tenant keyValueTenant(Caller caller) {
    return Tenants.of(lastRoles().catalog(), 0, caller.name());
  }

  boolean countsAccesses() {
    return countsAccesses;
  }

  /// Counts a privilege check, if `router.audit-access` is on.
  public void countAccess(Caller caller, String operation, String object, boolean allowed) {
    if (countsAccesses) {
      trail.countAccess(caller.name(), caller.from(), operation, object, allowed);
    }
  }

  /// Counts a request against the role's rate limit.
  ///
  /// @return the failure if the limit is exceeded, otherwise null
  @Nullable Failure checkRateLimit(Caller caller) {
    RoleDescriptor role = lastRoles().catalog().role(caller.name());
    if (role == null || role.requests() == 0 || role.is(Attribute.SUPERUSER)) {
      return null;
    }
    long nanos = rates.acquireOrDelayNanos(caller.name(), role.requests(), clock.monotonicNanos());
    return nanos == 0
        ? null
        : new Failure.Overloaded(
            "too many requests for role \"%s\": its limit is %d a second"
                .formatted(caller.name(), role.requests()),
            Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(nanos) + 1));
  }

  /// Returns a role's key privileges from the cached roles; null if those are too old to allow
  /// anything. Does not block once a client has been admitted.
  @Nullable KeyPrivileges cachedKeyPrivileges(int role) {
    CachedRoles last = lastRoles();
    return isRecent(last) ? last.keys(role) : null;
  }

  KeyPrivileges currentKeyPrivileges(int role) {
    return loadRoles().keys(role);
  }
}
