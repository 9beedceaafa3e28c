package io.halcyon.router.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.rpc.tls.Counterpart;
import io.halcyon.rpc.tls.Login;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.context.Oversight;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.privilege.KeyRights;
import io.halcyon.sql.role.PasswordHashes;
import io.halcyon.sql.role.ScramVerifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides who may log in and what for, by the roles in the catalog. Without TLS everybody is
/// believed, as nobody could prove anything.
///
/// The roles are read again and again ({@link #begin}). While that fails, what was read last
/// counts: those who were let in go on, whatever has happened to the catalog.
///
/// Methods may block. Thread-safe.
public final class Access {
  private static final Logger log = LoggerFactory.getLogger(Access.class);

  /// A password is wrong, or there is none: nobody learns which.
  public static final String INVALID_PASSWORD = "28P01";

  private static final Duration ROLES_EVERY = Duration.ofSeconds(1);
  private static final Duration TRAIL_EVERY = Duration.ofMinutes(1);

  private static final int KNOWN_MAX = 10_000;

  private final Supplier<CatalogSnapshot> catalog;
  private final PhysicalClock clock;
  private final boolean open;
  private final @Nullable AuditTrail trail;
  private final RequestRates rates = new RequestRates();
  private final long secret = Randomness.identity();
  private final ScramVerifier nobodys = ScramVerifier.of(Long.toHexString(Randomness.identity()));
  private final Map<String, Known> known = new ConcurrentHashMap<>();
  private final Map<String, Integer> sessions = new ConcurrentHashMap<>();
  private final ReentrantLock reading = new ReentrantLock();
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile @Nullable Seen seen;

  @GuardedBy("reading")
  private @Nullable Failed failed;

  /// A password that was right: checking one again takes milliseconds.
  private record Known(String verifier, ByteBuffer digest) {}

  /// The roles, and what those who use keys may do with them.
  private record Seen(CatalogSnapshot catalog, long atNanos, Map<String, KeyRights> keys) {
    KeyRights keys(Caller caller) {
      return keys.computeIfAbsent(caller.name(), name -> Authority.of(catalog, name).keys());
    }
  }

  /// A reading that has failed.
  private record Failed(Failure why, long atNanos) {}

  /// @param catalog reads the catalog as it is now
  /// @param open whether everybody is believed
  /// @param audited whether it is written down who uses which tables and keys
  public Access(
      Supplier<CatalogSnapshot> catalog, PhysicalClock clock, boolean open, boolean audited) {
    this.catalog = catalog;
    this.clock = clock;
    this.open = open;
    this.trail = audited ? new AuditTrail() : null;
  }

  public boolean isOpen() {
    return open;
  }

  /// Begins to read the roles once a second, so that changed rights soon count for those who are
  /// connected, and to write down once a minute what was used, if that is wanted.
  ///
  /// @return ends it
  public Runnable begin(ScheduledExecutorService timer) {
    Future<?> roles = every(timer, ROLES_EVERY, this::refresh);
    Future<?> uses = every(timer, TRAIL_EVERY, this::writeTrail);
    return () -> {
      roles.cancel(false);
      uses.cancel(false);
      writeTrail();
    };
  }

  private static Future<?> every(ScheduledExecutorService timer, Duration pause, Runnable task) {
    return timer.scheduleWithFixedDelay(
        () -> Thread.ofVirtual().name("halcyon-access").start(task),
        0,
        pause.toNanos(),
        TimeUnit.NANOSECONDS);
  }

  private void refresh() {
    if (!refreshing.compareAndSet(false, true)) {
      return; // the last reading has yet to end
    }
    try {
      var _ = now();
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("why", e.failure().message()).log("roles not read");
    } finally {
      refreshing.set(false);
    }
  }

  /// Returns the roles as they were a moment ago: enough to let somebody in, not to refuse him.
  private Seen recent() {
    Seen last = seen;
    return last == null ? now() : last;
  }

  /// Reads the roles as they are now. Whoever waits for another's reading that began after he had
  /// asked takes its result, or its failure.
  private Seen now() {
    long asked = clock.monotonicNanos();
    reading.lock();
    try {
      Seen last = seen;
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
        failed = new Failed(e.failure(), began);
        throw e;
      }
      boolean same = last != null && last.catalog() == read;
      Seen current =
          new Seen(read, began, same && last != null ? last.keys() : new ConcurrentHashMap<>());
      seen = current;
      return current;
    } finally {
      reading.unlock();
    }
  }

  /// Returns whether a certificate's owner may log in under a name. Nodes and routers hold all data
  /// anyway, so that their certificates are as good as the first user's.
  public static boolean certifies(String commonName, String user) {
    return commonName.equals(user)
        || (user.equals(RoleDescriptor.FIRST.name()) && Counterpart.isMember(commonName));
  }

  /// Admits a user who has proved who he is.
  ///
  /// @param from the address of his machine
  /// @throws SqlError 28000 if there is no such role, or it may not log in
  public Caller admit(String user, String from) {
    if (mayLogIn(recent().catalog().role(user))) {
      return new Caller(user, true, from);
    }
    RoleDescriptor role = now().catalog().role(user);
    if (mayLogIn(role)) {
      return new Caller(user, true, from);
    }
    throw refused(
        user,
        SqlState.INVALID_AUTHORIZATION,
        role == null
            ? "role \"%s\" does not exist".formatted(user)
            : "role \"%s\" is not permitted to log in".formatted(user));
  }

  private static boolean mayLogIn(@Nullable RoleDescriptor role) {
    return role != null && role.is(Attribute.LOGIN);
  }

  private static SqlError refused(String user, String state, String why) {
    log.atWarn().addKeyValue("user", user).addKeyValue("why", why).log("login refused");
    return new SqlError(state, why);
  }

  /// Returns the failure of a wrong password.
  public static SqlError wrongPassword(String user) {
    return refused(
        user, INVALID_PASSWORD, "password authentication failed for user \"%s\"".formatted(user));
  }

  /// Returns what a user's password is checked with now; if he has none, or it has expired,
  /// something that no password fits, so that nobody learns who there is.
  public ScramVerifier verifier(String user) {
    return verifier(user, now().catalog());
  }

  private ScramVerifier verifier(String user, CatalogSnapshot catalog) {
    RoleDescriptor role = catalog.role(user);
    String stored = role == null ? null : role.passwordAt(clock.millis());
    return stored == null ? nobodys : ScramVerifier.parse(stored).orElse(nobodys);
  }

  /// Admits a user with his password.
  ///
  /// Releases up to 0.2.0 took an MD5 hash from a dump for the password itself. Such a role is
  /// refused both with the hash and with the real password, and told how to repair that.
  ///
  /// @throws SqlError if it is wrong, or he may not log in
  public Caller admit(Login login, String from) {
    String user = login.user();
    if (PasswordHashes.isHash(login.password())) {
      throw needsNewPassword(user, "a password hash is not a password");
    }
    if (!matches(login, recent().catalog()) && !matches(login, now().catalog())) {
      throw verifier(user, recent().catalog()).matches(PasswordHashes.md5(user, login.password()))
          ? needsNewPassword(user, "the password was imported as an MD5 hash")
          : wrongPassword(user);
    }
    return admit(user, from);
  }

  private static SqlError needsNewPassword(String user, String why) {
    return refused(
        user,
        INVALID_PASSWORD,
        ("password authentication failed for user \"%s\": %s; have an administrator set the"
                + " password with ALTER ROLE")
            .formatted(user, why));
  }

  private boolean matches(Login login, CatalogSnapshot catalog) {
    ScramVerifier verifier = verifier(login.user(), catalog);
    Known right = new Known(verifier.text(), digest(login.password()));
    if (right.equals(known.get(login.user()))) {
      return true;
    }
    boolean matches = verifier.matches(login.password());
    if (matches) {
      if (known.size() >= KNOWN_MAX) {
        known.clear();
      }
      known.put(login.user(), right);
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

  /// Counts a session of a user.
  ///
  /// @return to be closed at its end
  /// @throws SqlError 53300 if he has as many as he may
  public Session enter(Caller caller) {
    String user = caller.name();
    RoleDescriptor role = caller.authenticated() ? recent().catalog().role(user) : null;
    int most =
        role == null
                || role.connections() == RoleDescriptor.UNLIMITED
                || role.is(Attribute.SUPERUSER)
            ? Integer.MAX_VALUE
            : role.connections();
    if (sessions.merge(user, 1, Integer::sum) > most) {
      leave(user);
      throw new SqlError(
          SqlState.TOO_MANY_CONNECTIONS, "too many connections for role \"%s\"".formatted(user));
    }
    return () -> leave(user);
  }

  /// A session that counts.
  @FunctionalInterface
  public interface Session extends AutoCloseable {
    @Override
    void close();
  }

  private void leave(String user) {
    sessions.computeIfPresent(user, (_, count) -> count == 1 ? null : count - 1);
  }

  /// Requires that a caller may do what a request is about.
  ///
  /// @throws SqlError 42501 if he may not
  public void require(Caller caller, Area area) {
    if (!may(caller, area, recent()) && !may(caller, area, now())) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          area == Area.KEY_VALUE
              ? "permission denied for keys: GRANT READ ON KEYS 'prefix' TO \"%s\" allows some, GRANT halcyon_kv all"
                  .formatted(caller.name())
              : "permission denied: only superusers administer the cluster");
    }
  }

  private static boolean may(Caller caller, Area area, Seen roles) {
    return switch (area) {
      case SQL -> true;
      case KEY_VALUE -> !roles.keys(caller).areNone();
      case ADMINISTRATION -> Authority.of(roles.catalog(), caller.name()).isSuperuser();
    };
  }

  /// Returns what judges a caller's uses of keys.
  public KeyGuard guard(Caller caller) {
    return open ? KeyGuard.OPEN : new KeyGuard(this, caller);
  }

  /// Returns what watches over a caller's use of tables and keys.
  public Oversight oversight(Caller caller) {
    return oversight(caller, DatabaseDescriptor.FIRST);
  }

  /// Returns what watches over a caller's work in a database. What is in another than the first is
  /// written down with its name in front.
  public Oversight oversight(Caller caller, DatabaseDescriptor database) {
    String place = database.id() == DatabaseDescriptor.FIRST_ID ? "" : database.name() + ".";
    if (open) {
      return Oversight.NONE;
    }
    return new Oversight() {
      @Override
      public void used(String operation, String object, boolean allowed) {
        Access.this.used(caller, operation, place.concat(object), allowed);
      }

      @Override
      public void begins() {
        Failure early = early(caller);
        if (early != null) {
          throw new SqlError(SqlState.CONFIGURATION_LIMIT_EXCEEDED, early.message());
        }
      }
    };
  }

  boolean isAudited() {
    return trail != null;
  }

  void used(Caller caller, String operation, String object, boolean allowed) {
    if (trail != null) {
      trail.used(caller, operation, object, allowed);
    }
  }

  /// Counts a request of a caller.
  ///
  /// @return why he has to wait; null if he has not
  @Nullable Failure early(Caller caller) {
    RoleDescriptor role = recent().catalog().role(caller.name());
    if (role == null || role.requests() == 0 || role.is(Attribute.SUPERUSER)) {
      return null;
    }
    long nanos = rates.early(caller.name(), role.requests(), clock.monotonicNanos());
    return nanos == 0
        ? null
        : new Failure.Overloaded(
            "too many requests for role \"%s\": its limit is %d a second"
                .formatted(caller.name(), role.requests()),
            Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(nanos) + 1));
  }

  private void writeTrail() {
    if (trail != null) {
      trail.write();
    }
  }

  /// Returns which keys a caller may use, as of a moment ago. Blocks only before the roles were
  /// read for the first time, which is before anybody is let in.
  KeyRights keys(Caller caller) {
    return recent().keys(caller);
  }

  KeyRights keysNow(Caller caller) {
    return now().keys(caller);
  }
}
