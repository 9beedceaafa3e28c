package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Rejects catalog contents that routers of an earlier cluster version could not read or would lose
/// (docs/adr/0028). It checks the resulting descriptors, regardless of the statement that produced
/// them. Stateless.
public final class CatalogVersionGate {
  /// The newest cluster version that added anything to descriptors.
  static final int NEWEST = FirstVersion.RECORDED_REFERENCES;

  private CatalogVersionGate() {}

  /// Returns whether the cluster version supports databases. A router may see that in the catalog
  /// before it learns of the new version.
  public static boolean hasDatabases(ClusterVersionSource cluster, CatalogSnapshot committed) {
    return cluster.hasDatabases() || needsDatabases(committed);
  }

  /// Checks that all routers support the new catalog.
  ///
  /// @throws SqlError 55000
  public static void require(
      ClusterVersionSource cluster, CatalogSnapshot before, CatalogSnapshot after) {
    if (cluster.clusterVersion() >= NEWEST) {
      return;
    }
    if (!hasDatabases(cluster, before) && needsDatabases(after)) {
      throw versionTooLow();
    }
    List<DescriptorDiff> changes = DescriptorDiff.between(before.whole(), after.whole());
    require(cluster, before, DescriptorDiff.written(changes));
    requireGrants(cluster.clusterVersion(), changes, after.whole());
  }

  /// Checks that all routers enforce the changed roles and their grants. What a grant needs depends
  /// on its object, which the role's descriptor does not show.
  ///
  /// @throws SqlError 55000
  public static void requireGrants(
      int clusterVersion, Collection<DescriptorDiff> changes, CatalogSnapshot after) {
    if (clusterVersion < FirstVersion.PREDEFINED_ROLES
        && Lists.any(changes, each -> PrivilegeUse.in(each, after))) {
      throw versionTooLow();
    }
  }

  /// Checks that all routers support the given objects.
  ///
  /// @throws SqlError 55000
  public static void require(
      ClusterVersionSource cluster, CatalogSnapshot before, Collection<Descriptor> objects) {
    if (highestRequiredVersion(objects) > cluster.clusterVersion()
        && highestRequiredVersion(objects) > highestRequiredVersion(before.whole().all())) {
      throw versionTooLow();
    }
  }

  /// Checks that all routers support function calls in checks, indexes and generated columns.
  ///
  /// @throws SqlError 55000
  public static void requireSealedCalls(ClusterVersionSource cluster) {
    if (cluster.clusterVersion() < FirstVersion.DEFERRALS) {
      throw versionTooLow();
    }
  }

  /// Returns whether all routers support extension lists in schemas.
  public static boolean hasExtensions(ClusterVersionSource cluster) {
    return cluster.clusterVersion() >= FirstVersion.EXTENSIONS;
  }

  /// Checks that all routers can call a function with composite values among its results.
  ///
  /// @throws SqlError 55000
  public static void requireRowResults(ClusterVersionSource cluster) {
    if (cluster.clusterVersion() < FirstVersion.NESTED_TYPES) {
      throw versionTooLow();
    }
  }

  /// Returns the SQL that every router must be able to bind. That of a function fails only its
  /// calls.
  static List<String> gatedSql(Descriptor object) {
    return object instanceof FunctionDescriptor ? List.of() : StoredTexts.sqlOf(object);
  }

  private static boolean suppressesUpdates(Relation relation) {
    return Lists.any(
        relation.triggers(), each -> each.function() == BuiltInTriggers.SUPPRESS_REDUNDANT_UPDATES);
  }

  private static int highestRequiredVersion(Collection<Descriptor> objects) {
    return objects.stream().mapToInt(CatalogVersionGate::requiredVersion).max().orElse(0);
  }

  /// Returns the error for a feature that needs a newer cluster version.
  public static SqlError versionTooLow() {
    return new SqlError(
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
        "this feature needs a newer cluster version: upgrade all nodes and routers, then "
            + "run halcyon admin upgrade finalize");
  }

  private static boolean needsDatabases(CatalogSnapshot catalog) {
    return !List.copyOf(catalog.databases()).equals(List.of(DatabaseDescriptor.FIRST))
        || !catalog.routines().isEmpty()
        || catalog.roles().stream()
            .anyMatch(role ->
                role.is(RoleDescriptor.Attribute.CREATE_DATABASE)
                    || !role.settings().isEmpty()
                    || role.privileges().containsKey(DatabaseDescriptor.FIRST_ID));
  }

  /// Returns the minimum cluster version that is stored with an object; 0 if it needs none.
  static int requiredVersion(Descriptor object) {
    return switch (object) {
      case FunctionDescriptor function when function.bound() -> FirstVersion.RECORDED_REFERENCES;
      case TableDescriptor table
          when table.colocated()
              || !table.placement().equals(Placement.DEFAULT)
              || table.keyBlocks() != KeyBlocks.NONE ->
          FirstVersion.COLOCATION;
      case SequenceDescriptor sequence when StorageLocation.of(sequence.position()).colocated() ->
          FirstVersion.COLOCATION;
      case DatabaseDescriptor database when database.chosenGroup() != null ->
          FirstVersion.COLOCATION;
      case TableDescriptor table when table.cached() -> FirstVersion.CACHED_TABLES;
      case Descriptor _ when PrivilegeUse.in(object) -> FirstVersion.PREDEFINED_ROLES;
      case Relation relation when suppressesUpdates(relation) -> FirstVersion.ROW_IDENTIFIERS;
      case TableDescriptor table when table.replication().unlogged() ->
          FirstVersion.UNLOGGED_TABLES;
      case PublicationDescriptor _, SubscriptionDescriptor _ -> FirstVersion.LOGICAL_REPLICATION;
      case RoleDescriptor role when role.is(RoleDescriptor.Attribute.REPLICATION) ->
          FirstVersion.LOGICAL_REPLICATION;
      case Descriptor _ when ScalarTypeUse.in(object) -> FirstVersion.LOGICAL_REPLICATION;
      case TableDescriptor table when !table.replication().equals(TableReplication.DEFAULT) ->
          FirstVersion.LOGICAL_REPLICATION;
      case Descriptor _ when ContainerTypeUse.in(object) -> FirstVersion.CONTAINER_TYPES;
      case CustomObject _ -> FirstVersion.LOGICAL_REPLICATION;
      case TableDescriptor table when types(table).anyMatch(CatalogVersionGate::isXid8) ->
          FirstVersion.LOGICAL_REPLICATION;
      case Descriptor _ when SearchExtensionUse.in(object) -> FirstVersion.LOGICAL_REPLICATION;
      case TablespaceDescriptor _ -> FirstVersion.PLACEMENT;
      case TableDescriptor table when table.group() != 0 -> FirstVersion.PLACEMENT;
      case DatabaseDescriptor database when database.tablespace() != 0 -> FirstVersion.PLACEMENT;
      case TableDescriptor table
          when Lists.any(table.triggers(), each -> BuiltInTriggers.has(each.function())) ->
          FirstVersion.BUILT_IN_TRIGGERS;
      case SchemaDescriptor schema
          when schema.extensions().contains(Extension.PG_STAT_STATEMENTS.sqlName()) ->
          FirstVersion.STATEMENT_STATISTICS;
      case Descriptor _ when hasVectors(object) -> FirstVersion.VECTORS;
      case TableDescriptor table when table.partitioned() || table.partition() != null ->
          FirstVersion.PARTITIONS;
      case Descriptor _ when hasCollations(object) || TextExtensionUse.in(object) ->
          FirstVersion.COLLATIONS;
      case TableDescriptor table when Lists.any(table.indexes(), IndexDescriptor::local) ->
          FirstVersion.LOCAL_INDEXES;
      case SchemaDescriptor schema when !schema.extensions().isEmpty() -> FirstVersion.EXTENSIONS;
      case RoleDescriptor role
          when !role.entries().isEmpty()
              || Lists.any(
                  role.defaults(),
                  each ->
                      each.grantable()
                          || each.revoked()
                          || each.kind() == DefaultPrivilege.Kind.FUNCTIONS) ->
          FirstVersion.GRANT_OPTIONS;
      case FunctionDescriptor function when function.aggregate() != null -> FirstVersion.AGGREGATES;
      case Descriptor _ when nestsTypes(object) -> FirstVersion.NESTED_TYPES;
      case FunctionDescriptor function when function.overloads() -> FirstVersion.OVERLOADS;
      case Descriptor _ when Lists.any(gatedSql(object), Parser::hasLongChain) ->
          FirstVersion.LONG_CHAINS;
      case RoleDescriptor role when !role.forgone().isEmpty() -> FirstVersion.OWNERS_PRIVILEGES;
      case TableDescriptor table
          when Lists.any(table.indexes(), index -> !index.declared().isEmpty()) ->
          FirstVersion.OWNERS_PRIVILEGES;
      case TableDescriptor table
          when Lists.any(table.indexes(), IndexDescriptor::excludes)
              || types(table).anyMatch(CatalogVersionGate::hasRanges) ->
          FirstVersion.RANGES;
      case DomainDescriptor domain when hasRanges(domain.type()) -> FirstVersion.RANGES;
      case FunctionDescriptor function
          when Lists.any(
              function.argumentTypes(),
              type -> type == Types.ANYRANGE.oid() || type == Types.ANYMULTIRANGE.oid()) ->
          FirstVersion.RANGES;
      case ViewDescriptor view when !view.triggers().isEmpty() -> FirstVersion.VIEW_TRIGGERS;
      case FunctionDescriptor function
          when Lists.any(function.argumentTypes(), CatalogVersionGate::isPolymorphic) ->
          FirstVersion.VIEW_TRIGGERS;
      case TableDescriptor table
          when Lists.any(table.indexes(), index -> ordersJson(table, index)) ->
          FirstVersion.VIEW_TRIGGERS;
      case CompositeDescriptor _ -> FirstVersion.DEFERRALS;
      case TableDescriptor table when !table.constraintComments().isEmpty() ->
          FirstVersion.DEFERRALS;
      case FunctionDescriptor function
          when Lists.any(
              function.parameters(),
              each -> each.type() == Types.RECORD.oid() || RowTypes.relation(each.type()) != 0) ->
          FirstVersion.DEFERRALS;
      case TableDescriptor table
          when Lists.any(table.indexes(), IndexDescriptor::deferrable)
              || Lists.any(table.triggers(), CatalogVersionGate::isNew) ->
          FirstVersion.DEFERRALS;
      case TableDescriptor table when !table.security().equals(RowSecurity.NONE) ->
          FirstVersion.POLICIES;
      case TableDescriptor table when types(table).anyMatch(CatalogVersionGate::isNew) ->
          FirstVersion.POLICIES;
      case DomainDescriptor domain when isNew(domain.type()) -> FirstVersion.POLICIES;
      case ViewDescriptor view when Lists.any(view.types(), CatalogVersionGate::isNew) ->
          FirstVersion.POLICIES;
      case FunctionDescriptor function
          when isNew(function.result())
              || Lists.any(function.parameters(), each -> isNew(each.type())) ->
          FirstVersion.POLICIES;
      case ViewDescriptor view when !view.written().isEmpty() -> FirstVersion.POLICIES;
      case RoleDescriptor role
          when role.is(RoleDescriptor.Attribute.BYPASS_ROW_SECURITY)
              || role.is(RoleDescriptor.Attribute.NO_INHERIT)
              || role.validUntil() != null ->
          FirstVersion.POLICIES;
      case TableDescriptor table when Lists.any(table.indexes(), IndexDescriptor::inverted) ->
          FirstVersion.INVERTED_INDEXES;
      case FunctionDescriptor function
          when function.procedure() || function.definer() || function.restricted() ->
          FirstVersion.INVERTED_INDEXES;
      default -> 0;
    };
  }

  /// Returns whether an object uses arrays of a domain, or composite types with domain or composite
  /// fields.
  private static boolean nestsTypes(Descriptor object) {
    return switch (object) {
      case TableDescriptor table ->
          Lists.any(table.columns(), column -> DomainDescriptor.isArray(column.domain()));
      case ViewDescriptor view -> Lists.any(view.types(), DomainDescriptor::isArray);
      case CompositeDescriptor type ->
          Lists.any(type.attributes(), CompositeDescriptor.Attribute::nested);
      case FunctionDescriptor function ->
          DomainDescriptor.isArray(function.result())
              || Lists.any(function.parameters(), each -> DomainDescriptor.isArray(each.type()));
      default -> false;
    };
  }

  private static boolean hasVectors(Descriptor object) {
    return switch (object) {
      case SchemaDescriptor schema -> schema.extensions().contains(Extension.VECTOR.sqlName());
      case TableDescriptor table -> types(table).anyMatch(CatalogVersionGate::isVector);
      case DomainDescriptor domain -> isVector(domain.type());
      case ViewDescriptor view -> Lists.any(view.types(), CatalogVersionGate::isVector);
      case CompositeDescriptor type -> Lists.any(type.attributes(), each -> isVector(each.type()));
      case FunctionDescriptor function ->
          isVector(function.result())
              || Lists.any(function.parameters(), each -> isVector(each.type()));
      default -> false;
    };
  }

  private static boolean isXid8(int type) {
    return type == Types.XID8_OID || type == Types.byOid(Types.XID8_OID).arrayOid();
  }

  private static boolean isVector(int type) {
    return type == Types.VECTOR_OID || type == Types.VECTOR.arrayOid();
  }

  /// Earlier cluster versions know four collation names, all of which mean code point order.
  private static boolean hasCollations(Descriptor object) {
    return object instanceof CollationDescriptor
        || !CollationDescriptor.in(object).isEmpty()
        || Lists.any(
            CollationDescriptor.namesIn(gatedSql(object)),
            name -> !name.getLast().matches("C|POSIX|default|ucs_basic"));
  }

  private static boolean ordersJson(TableDescriptor table, IndexDescriptor index) {
    return Lists.any(
        index.parts(),
        part -> {
          int type = part.typeIn(table).oid();
          return type == Types.JSONB.arrayOid() || (type == Types.JSONB.oid() && !index.inverted());
        });
  }

  private static boolean hasRanges(int oid) {
    SqlType type = Types.find(oid);
    return type != null && (type.isArray() ? Types.elementOf(type) : type).isRanges();
  }

  private static boolean isPolymorphic(int oid) {
    SqlType type = Types.find(oid);
    return type != null && Polymorphism.isPolymorphic(type);
  }

  private static IntStream types(TableDescriptor table) {
    return IntStream.concat(
        table.columns().stream().mapToInt(ColumnDescriptor::type),
        table.indexes().stream()
            .flatMap(index -> index.parts().stream())
            .mapToInt(IndexDescriptor.Part::type));
  }

  private static boolean isNew(TriggerDescriptor trigger) {
    return trigger.constraint()
        || trigger.readsTransitions()
        || trigger.events().contains(TriggerDescriptor.Event.TRUNCATE);
  }

  /// Returns whether earlier cluster versions cannot store values of the type with this OID.
  private static boolean isNew(int type) {
    return Stream.of(Types.CITEXT, Types.TSVECTOR, Types.TSQUERY)
        .anyMatch(each -> each.oid() == type || each.arrayOid() == type);
  }
}
