/// A cluster for tests of SQL: production routers and replicas on RocksDB, without Ratis or
/// sockets. Start reading at [io.halcyon.cluster.TestCluster].
///
/// ```java
/// @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();
///
/// try (JdbcSession session = CLUSTER.session();
///     Gate gate = CLUSTER.network().holdResponses(ShardCall.of(Request.CommitOnePhase.class))) {
///   CompletableFuture<String> insert = session.start("INSERT INTO t VALUES (1)");
///   Message response = gate.next();
///   CLUSTER.failOver(response.call().shard());
///   response.drop();
/// }
/// ```
///
/// | To | Use |
/// |---|---|
/// | run SQL through pgjdbc | `session()`, `connect()`, `jdbcUrl(user)`, `router().databaseUrl(name)` |
/// | run SQL on the caller's thread | `directSession()` |
/// | use the Java client | `withGrpc()`, then `client()` or `sql()` |
/// | run commands and other programs | `withPorts()`, then `routerAddress()` or `routerPostgresAddress()` |
/// | have more routers | `addRouter()`, which has the same methods for sessions |
/// | wait until a statement blocks | `JdbcSession.startWaiting`, `router().awaitBlocked(pid)` |
/// | hold, drop or reorder messages | `network().holdRequests`, `holdResponses` |
/// | change a leader | `moveLeader` keeps the locks, `failOver` loses them |
/// | count | `costs().measure`; `network().record` also sees scans, retries and bytes |
/// | reach a timeout | `clock().advance`, `jump`, `pause` |
/// | end each pushed-down page on time | `clock().hurry(Fragments.class)` |
/// | skew a router's clock | `router().offsetClock` |
/// | run the routers' periodic work | `startBackgroundWork()` |
///
/// A direct session belongs to the thread that opened it, until that thread opens another. After
/// that, or on another thread, its transactions have no process id and `pg_blocking_pids` misses
/// them. A gate holds until it is closed, so it also holds retries.
///
/// The clock drives the timers of replicas and event loops. Threads that sleep use real time: the
/// polls of DDL, and the renewals of catalog, job and advisory lock leases. So `advance` can expire
/// those leases, and a statement that waits for time hangs while the clock is paused.
///
/// It has two fixed nodes and no system shard, so no splits, token moves, tablespaces, restarts of
/// nodes, node reports or erasures. It has no TLS or HTTP. Nodes collect garbage only once, when
/// the background work starts. They never expire keys or sweep intents, and logs stay in memory.
@NullMarked
package io.halcyon.cluster;

import org.jspecify.annotations.NullMarked;
