package io.halcyon.core.version;

/// The first cluster version with each feature that changed a disk or wire format (docs/adr/0028).
public final class FirstVersion {
  /// Shards apply the writes that are sent with a commit request. A node of version 1 would lose
  /// them.
  public static final int WRITES_WITH_DECISION = 2;

  /// A shard's response to a multi-range read fits in a message, regardless of the size of each
  /// range.
  public static final int BOUNDED_RANGES = 2;

  /// A shard rejects a bulk load that arrives after its sender's deadline.
  public static final int BOUNDED_LOADS = 2;

  /// The catalog may have databases, functions, triggers, and role settings.
  public static final int DATABASES = 3;

  /// The catalog may have inverted indexes, procedures, and functions with `SECURITY DEFINER` or
  /// restricted `EXECUTE` privileges.
  public static final int INVERTED_INDEXES = 4;

  /// Shards support blind inserts and patches. An earlier shard would treat them as plain writes.
  public static final int BLIND_WRITES = 5;

  /// Rows may have out-of-line values, and columns may have the full-text search types and
  /// `citext`.
  public static final int OUT_OF_LINE_VALUES = 6;

  /// Tables may have policies.
  public static final int POLICIES = 6;

  /// The catalog may have deferred unique constraints and triggers, `TRUNCATE` triggers, transition
  /// tables, and function calls in checks, indexes and generated columns.
  public static final int DEFERRALS = 7;

  /// The catalog may have triggers on views, polymorphic functions, and `jsonb` keys.
  public static final int VIEW_TRIGGERS = 8;

  /// Columns may have range types, and tables may have exclusion constraints.
  public static final int RANGES = 9;

  /// Owners may lack privileges, and a primary key keeps its declared order.
  public static final int OWNERS_PRIVILEGES = 10;

  /// Shards support the four row lock modes.
  public static final int ROW_LOCK_MODES = 11;

  /// A stored outcome identifies the role and the request that it belongs to.
  public static final int BOUND_REQUEST_IDS = 11;

  /// The catalog may have arrays of domains, composite types with domain or row fields, functions
  /// with rows among their results, and schemas that list extensions.
  public static final int NESTED_TYPES = 11;

  /// Key leases and locks are available. An earlier router would neither expire leases nor check
  /// fencing tokens.
  public static final int LEASES = 11;

  /// Schemas list their extensions.
  public static final int EXTENSIONS = 11;

  /// User-defined functions also overload built-in ones inside function bodies.
  public static final int OVERLOADS = 11;

  /// Stored SQL may have long chains of operators.
  public static final int LONG_CHAINS = 11;

  /// The floor includes only nodes that may lead, large transactions are paged, and planned leader
  /// changes transfer row locks.
  public static final int FAULT_ISOLATION = 12;

  /// Grants have their own rows, catalog changes are logged, and DDL distinguishes readers from
  /// writers.
  public static final int INCREMENTAL_CATALOG = 12;

  /// Shards split by checkpoint, ingest files, and evaluate updates, index lookups and sequences.
  public static final int SPLITS = 13;

  /// An index may lie on its rows' shards.
  public static final int LOCAL_INDEXES = 13;

  /// Shards evaluate `random()`, with which `ANALYZE` samples rows.
  public static final int SAMPLED_ROWS = 13;

  /// Tables may have partitions.
  public static final int PARTITIONS = 14;

  /// Columns may have vectors, and tables vector indexes.
  public static final int VECTORS = 14;

  /// Descriptors may have collations.
  public static final int COLLATIONS = 14;

  /// Privileges may have grant options.
  public static final int GRANT_OPTIONS = 14;

  /// The catalog may have user-defined aggregates.
  public static final int AGGREGATES = 14;

  /// Triggers may call built-in functions.
  public static final int BUILT_IN_TRIGGERS = 14;

  /// Transactions store a version with each row that they write.
  public static final int ROW_VERSIONS = 14;

  /// A job's time zone may be a POSIX rule.
  public static final int POSIX_ZONES = 14;

  /// Shards run joins.
  public static final int SHARD_JOINS = 14;

  /// Data has placement rules, history can be protected or erased, and routers share statistics,
  /// settings and traces.
  public static final int PLACEMENT = 15;

  /// A schema may list the extension `pg_stat_statements`.
  public static final int STATEMENT_STATISTICS = 15;

  /// A large prepare is one record.
  public static final int INTENT_BATCHES = 16;

  /// Each replica purges its own files after a split, and checksums skip the discarded tokens.
  public static final int DISCARDED_TOKENS = 16;

  /// Every router's transactions notice that their roles lose privileges. Earlier routers notice
  /// only changes of their tables.
  public static final int ROLE_VALIDATION = 16;

  /// Shards draw samples of bounded size.
  public static final int SAMPLE_REQUESTS = 16;

  /// The catalog may have publications, replication slots and subscriptions, and the types,
  /// extensions and objects that came with them.
  public static final int LOGICAL_REPLICATION = 17;

  /// Composite values are stored, and users may define range types.
  public static final int CONTAINER_TYPES = 17;

  /// The catalog may have members of predefined roles, admin options, privileges on types and
  /// built-in functions, and unlogged tables.
  public static final int PREDEFINED_ROLES = 18;

  /// Stored SQL may use `ctid`, and triggers `suppress_redundant_updates_trigger`.
  public static final int ROW_IDENTIFIERS = 18;

  /// A table may be marked as unlogged.
  public static final int UNLOGGED_TABLES = 18;

  /// Transactions record their changes of published tables, which an earlier router would not
  /// decode.
  public static final int CHANGE_RECORDS = 19;

  /// Storage ids may name a colocation group, whose token an earlier process would not give to
  /// their keys, and consecutive keys may share a token.
  public static final int COLOCATION = 20;

  /// Routers raise the version of a cached table that they write.
  public static final int CACHED_TABLES = 20;

  /// The catalog stores the references of its SQL texts, which an earlier router would not keep up
  /// to date.
  public static final int RECORDED_REFERENCES = 21;

  private FirstVersion() {}
}
