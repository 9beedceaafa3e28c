package io.halcyon.router.access;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.sql.auth.login.ScramVerifier;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.text.scalar.Calendar;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A catalog with the user `alice`, whose rights on keys a test changes.
public final class Roles {
  public static final Caller ALICE = new Caller("alice", true, "10.0.0.1");
  private static final AuditTrail TRAIL = AuditTrail.start(1, "test", new FakeClock());

  final FakeClock clock = new FakeClock();
  final Access access = new Access(this::catalog, clock, false, TRAIL, false);
  private RoleDescriptor alice = RoleDescriptor.of(20_000, "alice", Set.of(Attribute.LOGIN));
  private volatile CatalogSnapshot catalog = new CatalogSnapshot(0, List.of(alice));
  private volatile @Nullable HalcyonException broken;

  private CatalogSnapshot catalog() {
    HalcyonException failure = broken;
    if (failure != null) {
      throw failure;
    }
    return catalog;
  }

  /// Lets reading the catalog fail from now on.
  void breakBy(HalcyonException failure) {
    broken = failure;
  }

  /// Gives alice just these rights on keys that begin alike.
  public Roles set(String prefix, KeyRight... rights) {
    String digits = HexFormat.of().formatHex(prefix.getBytes(StandardCharsets.UTF_8));
    return become(alice.withKeys(digits, Set.of(rights)));
  }

  /// Lets alice make so many requests a second.
  Roles limit(int requests) {
    return become(alice.limited(RoleDescriptor.UNLIMITED, requests));
  }

  /// Gives alice a password that works for so long.
  Roles password(String password, Duration valid) {
    return become(
        alice
            .with(alice.attributes(), ScramVerifier.of(password).text())
            .expiring(Calendar.ofUnixMillis(clock.millis() + valid.toMillis())));
  }

  /// Drops alice, and gives her name to a new role that may read all keys.
  void replace() {
    become(RoleDescriptor.of(alice.id() + 1, alice.name(), alice.attributes()))
        .set("", KeyRight.READ);
  }

  private Roles become(RoleDescriptor changed) {
    alice = changed;
    catalog = new CatalogSnapshot(catalog.version() + 1, List.of(alice));
    return this;
  }

  public KeyGuard guard() {
    return access.guard(ALICE);
  }
}
