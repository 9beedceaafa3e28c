package io.halcyon.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.Finalization;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.CatalogStore;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/// Turns a stored catalog into the forms that earlier releases wrote.
public final class EarlierForms {
  private EarlierForms() {}

  /// Removes fields from the objects with a name.
  public static void withoutFields(InMemoryStorage storage, String name, String... fields) {
    change(
        storage,
        name,
        object -> {
          ObjectNode json = DescriptorCodec.JSON.valueToTree(object);
          return DescriptorCodec.parse(json.without(List.of(fields)).toString().getBytes(UTF_8));
        });
  }

  private static void change(InMemoryStorage storage, String name, UnaryOperator<Descriptor> how) {
    storage.update(transaction -> {
      CatalogSnapshot catalog = CatalogStore.load(transaction);
      List<Descriptor> named = Lists.filter(catalog.all(), each -> each.name().equals(name));
      assertThat(Lists.map(named, how)).isNotEqualTo(named);
      CatalogEdit edit = new CatalogEdit(catalog);
      named.forEach(each -> edit.put(how.apply(each)));
      edit.write(transaction, Finalization.BEFORE, _ -> true);
    });
  }

  /// Stores each role's grants in its own row. Engines that have read the catalog do not notice.
  public static void inlineGrants(InMemoryStorage storage) {
    for (RoleDescriptor role : storage.readSnapshot(CatalogStore::load).roles()) {
      byte[] prefix =
          CatalogIndex.OBJECTS.key().appendInt4(role.id(), KeyOrder.ASC_NULLS_LAST).toBytes();
      if (removeAll(storage, prefix)) {
        storage.store(CatalogStore.objectKey(role.id()), DescriptorCodec.format(role));
      }
    }
  }

  /// Replaces a text in the tables' definitions but not in their rows and index entries, as if an
  /// earlier release had evaluated them differently. Engines that have read the catalog do not
  /// notice.
  public static void computedWith(InMemoryStorage storage, String then, String now) {
    for (Descriptor object : storage.readSnapshot(CatalogStore::load).whole().all()) {
      if (object instanceof TableDescriptor) {
        String json = DescriptorCodec.JSON.valueToTree(object).toString();
        storage.store(CatalogStore.objectKey(object.id()), json.replace(then, now).getBytes(UTF_8));
      }
    }
    withoutReferences(storage);
  }

  /// Removes the stored references. Engines that have read the catalog do not notice.
  public static void withoutReferences(InMemoryStorage storage) {
    assertThat(removeAll(storage, CatalogIndex.REFERENCES.key().toBytes())).isTrue();
  }

  /// Makes later commits store no change records, so that they are decoded from their net changes.
  public static void withoutChangeRecords(InMemoryStorage storage) {
    storage.ignored = key -> startsWith(key, CatalogIndex.CHANGE_RECORDS.key().toBytes());
  }

  private static boolean removeAll(InMemoryStorage storage, byte[] prefix) {
    List<byte[]> keys = Lists.filter(storage.committed().keySet(), key -> startsWith(key, prefix));
    keys.forEach(storage::remove);
    return !keys.isEmpty();
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return Arrays.mismatch(key, prefix) == prefix.length;
  }
}
