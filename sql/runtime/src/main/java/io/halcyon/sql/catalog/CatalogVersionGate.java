package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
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
  static final int NEWEST = 21;

  /// The first cluster version that stores the references of stored SQL.
  public static final int RECORDED_REFERENCES = 21;

  /// The first cluster version with colocated tables and key blocks.
  public static final int COLOCATION = 20;

  /// The first cluster version whose routers raise the version of a cached table that they write.
  private static final int CACHED_TABLES = 20;

  /// The first cluster version whose transactions record their changes of published tables.
  public static final int CHANGE_RECORDS = 19;

  /// The first cluster version with predefined roles, admin options, and privileges on types and
  /// built-in functions.
  public static final int PREDEFINED_ROLES = 18;

  /// The first cluster version with logical replication, and with the types, extensions and objects
  /// that came with it.
  public static final int LOGICAL_REPLICATION = 17;

  /// The first cluster version in which every router's transactions notice that their roles lose
  /// privileges. Earlier routers notice only changes of their tables.
  public static final int ROLE_VALIDATION = 16;

  /// The first cluster version with stored composite values and user-defined ranges.
  public static final int CONTAINER_TYPES = 17;

  /// The first cluster version with tablespaces.
  public static final int TABLESPACES = 15;

  private static final int VECTORS = 14;
  private static final int PARTITIONING = 14;

  /// The first cluster version in which a schema may list the extension `pg_stat_statements`.
  public static final int STATEMENT_STATISTICS = 15;

  private static final int LOCAL_INDEXES = 13;

  /// The first cluster version in which grants have their own rows, changes are logged, and DDL
  /// distinguishes readers from writers.
  public static final int INCREMENTAL = 12;

  /// The first cluster version in which descriptors have collations.
  public static final int COLLATIONS = 14;

  private static final int NESTED_TYPES = 11;
  private static final int EXTENSIONS = 11;

  /// The first cluster version in which user-defined functions also overload built-in ones inside
  /// function bodies.
  public static final int OVERLOADS = 11;

  private static final int LONG_CHAINS = 11;
  private static final int FORGONE = 10;
  private static final int GRANT_OPTIONS = 14;
  private static final int AGGREGATES = 14;
  private static final int BUILT_IN_TRIGGERS = 14;

  /// The first cluster version in which transactions store a version with each row that they write.
  public static final int ROW_VERSIONS = 14;

  /// The first cluster version in which a job's time zone may be a POSIX rule.
  public static final int POSIX_ZONES = 14;

  /// The first cluster version with `ctid` in stored SQL, and `suppress_redundant_updates_trigger`.
  public static final int ROW_IDENTIFIERS = 18;

  /// The first cluster version in which a table can be marked as unlogged.
  public static final int UNLOGGED_TABLES = 18;

  private static final int RANGES = 9;
  private static final int VIEW_TRIGGERS = 8;
  private static final int DEFERRALS = 7;
  private static final int POLICIES = 6;
  private static final int INVERTED = 4;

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
    if (clusterVersion < PREDEFINED_ROLES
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
    if (cluster.clusterVersion() < DEFERRALS) {
      throw versionTooLow();
    }
  }

  /// Returns whether all routers support extension lists in schemas.
  public static boolean hasExtensions(ClusterVersionSource cluster) {
    return cluster.clusterVersion() >= EXTENSIONS;
  }

  /// Checks that all routers can call a function with composite values among its results.
  ///
  /// @throws SqlError 55000
  public static void requireRowResults(ClusterVersionSource cluster) {
    if (cluster.clusterVersion() < NESTED_TYPES) {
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
      case FunctionDescriptor function when function.bound() -> RECORDED_REFERENCES;
      case TableDescriptor table
          when table.colocated()
              || !table.placement().equals(Placement.DEFAULT)
              || table.keyBlocks() != KeyBlocks.NONE ->
          COLOCATION;
      case SequenceDescriptor sequence when StorageLocation.of(sequence.position()).colocated() ->
          COLOCATION;
      case DatabaseDescriptor database when database.chosenGroup() != null -> COLOCATION;
      case TableDescriptor table when table.cached() -> CACHED_TABLES;
      case Descriptor _ when PrivilegeUse.in(object) -> PREDEFINED_ROLES;
      case Relation relation when suppressesUpdates(relation) -> ROW_IDENTIFIERS;
      case TableDescriptor table when table.replication().unlogged() -> UNLOGGED_TABLES;
      case PublicationDescriptor _, SubscriptionDescriptor _ -> LOGICAL_REPLICATION;
      case RoleDescriptor role when role.is(RoleDescriptor.Attribute.REPLICATION) ->
          LOGICAL_REPLICATION;
      case Descriptor _ when ScalarTypeUse.in(object) -> LOGICAL_REPLICATION;
      case TableDescriptor table when !table.replication().equals(TableReplication.DEFAULT) ->
          LOGICAL_REPLICATION;
      case Descriptor _ when ContainerTypeUse.in(object) -> CONTAINER_TYPES;
      case CustomObject _ -> LOGICAL_REPLICATION;
      case TableDescriptor table when types(table).anyMatch(CatalogVersionGate::isXid8) ->
          LOGICAL_REPLICATION;
      case Descriptor _ when SearchExtensionUse.in(object) -> LOGICAL_REPLICATION;
      case TablespaceDescriptor _ -> TABLESPACES;
      case TableDescriptor table when table.group() != 0 -> TABLESPACES;
      case DatabaseDescriptor database when database.tablespace() != 0 -> TABLESPACES;
      case TableDescriptor table
          when Lists.any(table.triggers(), each -> BuiltInTriggers.has(each.function())) ->
          BUILT_IN_TRIGGERS;
      case SchemaDescriptor schema
          when schema.extensions().contains(Extension.PG_STAT_STATEMENTS.sqlName()) ->
          STATEMENT_STATISTICS;
      case Descriptor _ when hasVectors(object) -> VECTORS;
      case TableDescriptor table when table.partitioned() || table.partition() != null ->
          PARTITIONING;
      case Descriptor _ when hasCollations(object) || TextExtensionUse.in(object) -> COLLATIONS;
      case TableDescriptor table when Lists.any(table.indexes(), IndexDescriptor::local) ->
          LOCAL_INDEXES;
      case SchemaDescriptor schema when !schema.extensions().isEmpty() -> EXTENSIONS;
      case RoleDescriptor role
          when !role.entries().isEmpty()
              || Lists.any(
                  role.defaults(),
                  each ->
                      each.grantable()
                          || each.revoked()
                          || each.kind() == DefaultPrivilege.Kind.FUNCTIONS) ->
          GRANT_OPTIONS;
      case FunctionDescriptor function when function.aggregate() != null -> AGGREGATES;
      case Descriptor _ when nestsTypes(object) -> NESTED_TYPES;
      case FunctionDescriptor function when function.overloads() -> OVERLOADS;
      case Descriptor _ when Lists.any(gatedSql(object), Parser::hasLongChain) -> LONG_CHAINS;
      case RoleDescriptor role when !role.forgone().isEmpty() -> FORGONE;
      case TableDescriptor table
          when Lists.any(table.indexes(), index -> !index.declared().isEmpty()) ->
          FORGONE;
      case TableDescriptor table
          when Lists.any(table.indexes(), IndexDescriptor::excludes)
              || types(table).anyMatch(CatalogVersionGate::hasRanges) ->
          RANGES;
      case DomainDescriptor domain when hasRanges(domain.type()) -> RANGES;
      case FunctionDescriptor function
          when Lists.any(
              function.argumentTypes(),
              type -> type == Types.ANYRANGE.oid() || type == Types.ANYMULTIRANGE.oid()) ->
          RANGES;
      case ViewDescriptor view when !view.triggers().isEmpty() -> VIEW_TRIGGERS;
      case FunctionDescriptor function
          when Lists.any(function.argumentTypes(), CatalogVersionGate::isPolymorphic) ->
          VIEW_TRIGGERS;
      case TableDescriptor table
          when Lists.any(table.indexes(), index -> ordersJson(table, index)) ->
          VIEW_TRIGGERS;
      case CompositeDescriptor _ -> DEFERRALS;
      case TableDescriptor table when !table.constraintComments().isEmpty() -> DEFERRALS;
      case FunctionDescriptor function
          when Lists.any(
              function.parameters(),
              each -> each.type() == Types.RECORD.oid() || RowTypes.relation(each.type()) != 0) ->
          DEFERRALS;
      case TableDescriptor table
          when Lists.any(table.indexes(), IndexDescriptor::deferrable)
              || Lists.any(table.triggers(), CatalogVersionGate::isNew) ->
          DEFERRALS;
      case TableDescriptor table when !table.security().equals(RowSecurity.NONE) -> POLICIES;
      case TableDescriptor table when types(table).anyMatch(CatalogVersionGate::isNew) -> POLICIES;
      case DomainDescriptor domain when isNew(domain.type()) -> POLICIES;
      case ViewDescriptor view when Lists.any(view.types(), CatalogVersionGate::isNew) -> POLICIES;
      case FunctionDescriptor function
          when isNew(function.result())
              || Lists.any(function.parameters(), each -> isNew(each.type())) ->
          POLICIES;
      case ViewDescriptor view when !view.written().isEmpty() -> POLICIES;
      case RoleDescriptor role
          when role.is(RoleDescriptor.Attribute.BYPASS_ROW_SECURITY)
              || role.is(RoleDescriptor.Attribute.NO_INHERIT)
              || role.validUntil() != null ->
          POLICIES;
      case TableDescriptor table when Lists.any(table.indexes(), IndexDescriptor::inverted) ->
          INVERTED;
      case FunctionDescriptor function
          when function.procedure() || function.definer() || function.restricted() ->
          INVERTED;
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
