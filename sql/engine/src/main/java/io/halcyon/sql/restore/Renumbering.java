package io.halcyon.sql.restore;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.TypeDetails.Label;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Gives objects of a backup the ids, and their keys the numbers, that they have in this cluster.
///
/// @param ids of objects, by those that they had; those that are not in it stay
/// @param numbers of keys, by those that they had
record Renumbering(Map<Integer, Integer> ids, Map<Integer, Integer> numbers) {
  /// How a default names a sequence, see `io.halcyon.sql.schema.SequenceNames`.
  static final Pattern SEQUENCE =
      Pattern.compile("(?<=\\b(?:nextval|currval|setval)\\()\\d+(?=::(?:pg_catalog\\.)?regclass)");

  Renumbering {
    ids = Map.copyOf(ids);
    numbers = Map.copyOf(numbers);
  }

  private int id(int old) {
    return DomainDescriptor.isArray(old)
        ? DomainDescriptor.arrayOf(id(DomainDescriptor.idOf(old)))
        : ids.getOrDefault(old, old);
  }

  private int number(int old) {
    return Objects.requireNonNull(numbers.get(old), () -> "no number for " + old);
  }

  Descriptor of(Descriptor object) {
    return switch (object) {
      case SchemaDescriptor schema ->
          new SchemaDescriptor(
              id(schema.id()),
              id(schema.database()),
              schema.name(),
              schema.comment(),
              schema.extensions());
      case CollationDescriptor old ->
          new CollationDescriptor(
              id(old.id()), id(old.schema()), old.name(), old.definition(), old.comment());
      case EnumDescriptor listed -> enumOf(listed);
      case DomainDescriptor domain -> domain(domain);
      case SequenceDescriptor sequence -> sequence(sequence);
      case TableDescriptor table -> table(table);
      // Of a whole catalog only, whose objects keep their ids.
      case ViewDescriptor _,
          CompositeDescriptor _,
          FunctionDescriptor _,
          RoleDescriptor _,
          DatabaseDescriptor _ ->
          object;
    };
  }

  private @Nullable Collation collation(@Nullable Collation old) {
    return old == null || old.oid() < CatalogSnapshot.FIRST_USER_ID
        ? old
        : old.withOid(id(old.oid()));
  }

  private EnumDescriptor enumOf(EnumDescriptor listed) {
    return new EnumDescriptor(
        id(listed.id()),
        id(listed.schema()),
        listed.name(),
        id(listed.arrayId()),
        listed.labels().stream()
            .map(label -> new Label(id(label.id()), label.text(), label.place()))
            .toList(),
        listed.comment());
  }

  private DomainDescriptor domain(DomainDescriptor old) {
    return new DomainDescriptor(
        id(old.id()),
        id(old.schema()),
        old.name(),
        id(old.type()),
        old.modifier(),
        old.notNull(),
        text(old.defaultText()),
        old.checks().stream().map(this::check).toList(),
        old.comment(),
        collation(old.collation()));
  }

  private SequenceDescriptor sequence(SequenceDescriptor old) {
    return new SequenceDescriptor(
        id(old.id()),
        id(old.schema()),
        old.name(),
        old.type(),
        old.start(),
        old.increment(),
        old.min(),
        old.max(),
        old.cache(),
        old.cycle(),
        id(old.ownerTable()),
        old.ownerColumn(),
        old.comment(),
        number(old.positionKey()),
        old.from());
  }

  private TableDescriptor table(TableDescriptor old) {
    return new TableDescriptor(
        id(old.id()),
        number(old.storage()),
        old.version(),
        id(old.schema()),
        old.name(),
        old.columns().stream().map(this::column).toList(),
        old.indexes().stream().map(this::index).toList(),
        old.checks().stream().map(this::check).toList(),
        old.foreignKeys().stream().map(this::foreignKey).toList(),
        old.nextColumn(),
        old.nextIndex(),
        old.comment(),
        old.materialized(),
        old.triggers().stream().map(trigger -> trigger.renumbered(this::id)).toList(),
        old.security().changing(policy -> policy.renumbered(this::id)),
        old.constraintComments().entrySet().stream()
            .collect(Collectors.toMap(each -> id(each.getKey()), Map.Entry::getValue)),
        old.partitionKey() == null ? null : old.partitionKey().renumbered(this::id),
        old.partition() == null ? null : old.partition().renumbered(this::id));
  }

  private ColumnDescriptor column(ColumnDescriptor old) {
    // The type itself is filled in by whoever reads the catalog.
    return new ColumnDescriptor(
        old.id(),
        old.name(),
        id(old.type()),
        old.modifier(),
        old.notNull(),
        text(old.defaultText()),
        old.generated(),
        old.hidden(),
        old.missing(),
        old.comment(),
        id(old.domain()),
        null,
        collation(old.collation()));
  }

  private @Nullable String text(@Nullable String old) {
    if (old == null) {
      return null;
    }
    return SEQUENCE
        .matcher(old)
        .replaceAll(found -> Matcher.quoteReplacement("" + id(Integer.parseInt(found.group()))));
  }

  private IndexDescriptor index(IndexDescriptor old) {
    return new IndexDescriptor(
        id(old.id()),
        old.number(),
        old.name(),
        old.unique(),
        old.constraint(),
        old.nullsNotDistinct(),
        old.parts().stream()
            .map(part ->
                new IndexDescriptor.Part(
                    part.column(),
                    part.expression(),
                    id(part.type()),
                    part.descending(),
                    part.nullsFirst(),
                    part.terms(),
                    part.exclusion(),
                    part.vector(),
                    collation(part.collation())))
            .toList(),
        old.include(),
        old.predicate(),
        old.partFrom(),
        old.partCount(),
        old.state(),
        old.comment(),
        old.storage() == 0 ? 0 : number(old.storage()),
        old.deferrable(),
        old.initiallyDeferred(),
        old.declared(),
        old.local());
  }

  private CheckDescriptor check(CheckDescriptor old) {
    return new CheckDescriptor(
        id(old.id()), old.name(), old.condition(), old.validated(), old.columns());
  }

  private ForeignKeyDescriptor foreignKey(ForeignKeyDescriptor old) {
    return new ForeignKeyDescriptor(
        id(old.id()),
        old.name(),
        old.columns(),
        id(old.table()),
        old.referenced(),
        old.index(),
        old.matchFull(),
        old.onUpdate(),
        old.onDelete(),
        old.setColumns(),
        old.deferrable(),
        old.initiallyDeferred(),
        old.validated(),
        old.childDisabled(),
        old.parentDisabled());
  }
}
