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
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.type.Collation;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// Turns a stored catalog into the forms that earlier releases wrote.
public final class EarlierForms {
  private EarlierForms() {}

  /// Removes fields from the objects with a name.
  public static void withoutFields(InMemoryStorage storage, String name, String... fields) {
    changeJson(
        storage,
        (object, json) ->
            (object.name().equals(name) ? json.without(List.of(fields)) : json).toString());
  }

  /// Removes the settings that indexes and partition keys have recorded.
  public static void withoutRecordedSettings(InMemoryStorage storage) {
    changeJson(
        storage,
        (_, json) -> {
          Stream.concat(json.path("indexes").valueStream(), Stream.of(json.path("partitionKey")))
              .filter(ObjectNode.class::isInstance)
              .forEach(key -> ((ObjectNode) key).remove("settings"));
          return json.toString();
        });
  }

  /// Makes the collation `C` of all objects convert and classify all letters.
  public static void withoutAsciiMarks(InMemoryStorage storage) {
    changeJson(storage, (_, json) -> json.toString().replace(Collation.ASCII_MARK, ""));
  }

  /// Replaces the ids in all stored SQL with names.
  public static void withNames(InMemoryStorage storage) {
    var _ =
        change(
            storage,
            (object, catalog) ->
                Lists.any(StoredTexts.of(object), StoredText::hasIds)
                    ? TextPrinter.withNames(object, catalog)
                    : object);
  }

  private static void changeJson(
      InMemoryStorage storage, BiFunction<Descriptor, ObjectNode, String> how) {
    assertThat(
            change(
                storage,
                (object, _) -> {
                  ObjectNode json = DescriptorCodec.JSON.valueToTree(object);
                  String changed = how.apply(object, json.deepCopy());
                  return changed.equals(json.toString())
                      ? object
                      : DescriptorCodec.parse(changed.getBytes(UTF_8));
                }))
        .isTrue();
  }

  /// Returns whether any object has changed.
  private static boolean change(
      InMemoryStorage storage, BiFunction<Descriptor, CatalogSnapshot, Descriptor> how) {
    return storage.transact(transaction -> {
      CatalogSnapshot catalog = CatalogStore.load(transaction);
      List<Descriptor> changed =
          catalog.all().stream()
              .map(each -> how.apply(each, catalog))
              .filter(each -> !each.equals(catalog.find(each.id())))
              .toList();
      if (!changed.isEmpty()) {
        CatalogEdit edit = new CatalogEdit(catalog);
        edit.replace(changed, List.of());
        edit.write(transaction, Finalization.BEFORE, _ -> true);
      }
      return !changed.isEmpty();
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
