package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.catalog.store.StorageMeter.Quota;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/// The limits on stored bytes that apply to one role's puts through the key-value interface: its
/// own, and those of the roles of which it is a member. Keys have no owner, so a role is charged
/// for all that it may write. A put does not read the old value, and so counts in full until the
/// next measurement. Thread-safe.
public final class KeyQuotas {
  public static final KeyQuotas NONE = new KeyQuotas(List.of());

  private record Charged(Quota quota, List<byte[]> prefixes) {
    long bytes(ToLongFunction<byte[]> storedUnder) {
      return prefixes.stream().mapToLong(storedUnder).sum();
    }
  }

  private final List<Charged> all;

  private KeyQuotas(List<Charged> all) {
    this.all = all;
  }

  static KeyQuotas of(CatalogSnapshot catalog, int caller, Map<Integer, Quota> byHolder) {
    if (!(catalog.find(caller) instanceof RoleDescriptor role)
        || role.is(RoleDescriptor.Attribute.SUPERUSER)) {
      return NONE;
    }
    List<Charged> all = new ArrayList<>();
    for (int holder : Memberships.closure(caller, catalog)) {
      Quota quota = byHolder.get(holder);
      if (quota != null) {
        all.add(new Charged(quota, prefixesOf(catalog, holder)));
      }
    }
    return new KeyQuotas(all);
  }

  /// Returns the prefixes of the stored keys that a role may write, of which none covers another. A
  /// database has none.
  static List<byte[]> prefixesOf(CatalogSnapshot catalog, int holder) {
    Set<String> granted = new TreeSet<>();
    for (int id : Memberships.closure(holder, catalog)) {
      if (catalog.find(id) instanceof RoleDescriptor role) {
        role.keys()
            .forEach((prefix, rights) -> {
              if (rights.contains(KeyRight.WRITE)) {
                granted.add(prefix);
              }
            });
      }
    }
    List<String> shortest = new ArrayList<>();
    for (String prefix : granted) {
      if (shortest.isEmpty() || !prefix.startsWith(shortest.getLast())) {
        shortest.add(prefix);
      }
    }
    return Lists.map(shortest, prefix -> StoredKey.kv(HexFormat.of().parseHex(prefix)));
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /// Counts a request's puts and returns true if they are known to fit. Never blocks.
  ///
  /// @param storedUnder returns the bytes that the request stores under a prefix
  public boolean tryAdd(ToLongFunction<byte[]> storedUnder) {
    for (Charged each : all) {
      long bytes = each.bytes(storedUnder);
      if (bytes > 0 && !each.quota.account().isKnownToFit(bytes, each.quota.bytesMax())) {
        return false;
      }
    }
    count(storedUnder);
    return true;
  }

  /// Counts a request's puts if they fit. May block.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400
  public void add(ToLongFunction<byte[]> storedUnder) {
    for (Charged each : all) {
      long bytes = each.bytes(storedUnder);
      if (bytes > 0) {
        each.quota.requireRoom(bytes);
      }
    }
    count(storedUnder);
  }

  private void count(ToLongFunction<byte[]> storedUnder) {
    all.forEach(each -> each.quota.account().addPuts(each.bytes(storedUnder)));
  }
}
