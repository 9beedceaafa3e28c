package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Describes what a restore means for publications and subscriptions. Stateless.
final class ReplicationNotes {
  private ReplicationNotes() {}

  /// Returns the notes for a restored cluster or database.
  static List<String> ofDatabases(List<Descriptor> restored) {
    List<String> notes = new ArrayList<>();
    for (Descriptor object : restored) {
      if (object instanceof PublicationDescriptor) {
        notes.add(
            "publication %s is restored without replication slots: subscribers must copy its tables again"
                .formatted(QuotedName.of(object.name())));
      } else if (object instanceof SubscriptionDescriptor) {
        notes.add(
            "subscription %s is restored disabled, without its slot and tables"
                .formatted(QuotedName.of(object.name())));
      }
    }
    return notes;
  }

  /// Returns the notes for tables that are restored into existing databases.
  ///
  /// @param restored the restored objects, with their ids from the backup
  /// @param existingIds the ids of cluster objects that replace objects of the backup
  static List<String> ofTables(
      CatalogSnapshot saved,
      CatalogSnapshot target,
      List<Descriptor> restored,
      Map<Integer, Integer> existingIds) {
    List<String> notes = new ArrayList<>();
    for (Descriptor object : restored) {
      if (!(object instanceof TableDescriptor table)) {
        continue;
      }
      TableDescriptor old = saved.table(table.id());
      int database = saved.databaseOf(old);
      CatalogSnapshot there = target.in(Objects.requireNonNull(existingIds.get(database)));
      List<String> publishing = new ArrayList<>();
      int schema = existingIds.getOrDefault(table.schema(), 0);
      for (PublicationDescriptor publication : there.publications().all()) {
        if (publication.database() == there.database().id()
            && (publication.allTables() || publication.hasSchema(schema))) {
          publishing.add(publication.name());
          notes.add(published(publication, table));
        }
      }
      // A copy under another name has not left a publication.
      boolean copy = !old.name().equals(table.name()) || old.schema() != table.schema();
      for (PublicationDescriptor publication : saved.in(database).publications().all()) {
        if (!copy
            && publication.database() == database
            && !publishing.contains(publication.name())
            && included(publication, table, saved)) {
          notes.add(
              "publication %s had table %s in the backup, and does not publish the restored table"
                  .formatted(QuotedName.of(publication.name()), QuotedName.of(table.name())));
        }
      }
    }
    return notes;
  }

  /// A partition that is restored with its parent is covered by the parent's note.
  private static boolean included(
      PublicationDescriptor publication, TableDescriptor table, CatalogSnapshot saved) {
    TableDescriptor old = saved.table(table.id());
    return table.partition() != null
        ? old.replication().in(publication.id()) != null
        : publication.allTables()
            || Lists.any(
                saved.partitions().withAncestors(old),
                each ->
                    publication.hasSchema(each.schema())
                        || each.replication().in(publication.id()) != null);
  }

  private static String published(PublicationDescriptor publication, TableDescriptor table) {
    return "publication %s publishes table %s%s"
        .formatted(
            QuotedName.of(publication.name()),
            QuotedName.of(table.name()),
            publication.operations().contains(PublicationDescriptor.Operation.INSERT)
                ? ", and sends every restored row as an insert: subscribers need that table, empty"
                : ", but not the restored rows");
  }
}
