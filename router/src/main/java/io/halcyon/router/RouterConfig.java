package io.halcyon.router;

import io.halcyon.core.config.Describe;
import io.halcyon.router.console.ConsoleConfig;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.router.dispatch.RetryConfig;
import io.halcyon.router.kv.AdmissionConfig;
import io.halcyon.router.kv.KvConfig;
import io.halcyon.router.pgwire.PostgresConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.router.transact.TransactionsConfig;
import io.halcyon.router.watch.WatchConfig;
import io.halcyon.rpc.tls.TlsConfig;
import io.halcyon.rpc.trace.Tracing;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Settings of a router, prefix `router`.
///
/// @param listen where it listens
/// @param tls TLS towards clients and nodes
/// @param contacts gRPC addresses (`host:port`) of some nodes; the others are learned from them
/// @param connectionsPerNode batching streams to each node; more than one splits batches
/// @param closeGrace how long operations in progress may take to end at shutdown
/// @param retry retries towards nodes
/// @param admission load shedding
/// @param kv the key-value front
/// @param transactions transactions
/// @param watch watches
/// @param sql SQL, however it is asked for
/// @param postgres SQL over the PostgreSQL protocol
/// @param console the console
/// @param auditAccess whether it is written down who uses which data
/// @param connectionAgeMax after which a gRPC client reconnects; zero for never
/// @param labels where it is
/// @param destinations where its jobs write and read
@Describe("The router.")
public record RouterConfig(
    @Describe("Where the router listens.") ListenConfig listen,
    @Describe("TLS of all connections with clients and with nodes.") TlsConfig tls,
    @Describe(
            "gRPC addresses (`host:port`) of seed nodes; the other nodes are discovered from "
                + "them.")
        List<String> contacts,
    @Describe("Batching streams to each node; more than one splits batches.")
        int connectionsPerNode,
    @Describe("How long in-flight operations may take to finish at shutdown.") Duration closeGrace,
    @Describe("Retries of requests to nodes.") RetryConfig retry,
    @Describe("Load shedding.") AdmissionConfig admission,
    @Describe("The key-value API.") KvConfig kv,
    @Describe("Transactions.") TransactionsConfig transactions,
    @Describe("Watches.") WatchConfig watch,
    @Describe("SQL, over both gRPC and the PostgreSQL protocol.") SqlConfig sql,
    @Describe("SQL over the PostgreSQL protocol.") PostgresConfig postgres,
    @Describe("The console.") ConsoleConfig console,
    @Describe(
            "Write an audit log of the tables and keys that each user reads and writes "
                + "(docs/operate/security.md). Needs TLS.")
        boolean auditAccess,
    @Describe(
            "Approximate connection age after which a gRPC client reconnects, which spreads "
                + "load to new routers. In-flight calls continue. 0 for no limit.")
        Duration connectionAgeMax,
    @Describe(
            "Labels of the router, for instance region=eu. Bounded-staleness reads go to the replica "
                + "whose node shares most of them.")
        Map<String, String> labels,
    @Describe(
            "URL of an OTLP/HTTP collector, such as "
                + "`http://collector:4318/v1/traces`; empty for no traces.")
        String traceEndpoint,
    @Describe("Fraction of the requests without a `traceparent` that are traced.")
        double traceSampleRatio,
    @Describe("The destinations of backups and feeds (docs/operate/jobs.md).")
        DestinationsConfig destinations) {

  private static final Duration CONNECTION_AGE_DEFAULT = Duration.ofMinutes(5);
  private static final double TRACE_SAMPLE_RATIO_DEFAULT = 0.001;
  public static final RouterConfig DEFAULT =
      new RouterConfig(
          ListenConfig.DEFAULT,
          TlsConfig.OFF,
          List.of("127.0.0.1:7410"),
          1,
          Duration.ofSeconds(5),
          RetryConfig.DEFAULT,
          AdmissionConfig.DEFAULT,
          KvConfig.DEFAULT,
          TransactionsConfig.DEFAULT,
          WatchConfig.DEFAULT,
          SqlConfig.DEFAULT,
          PostgresConfig.DEFAULT,
          ConsoleConfig.DEFAULT,
          false,
          CONNECTION_AGE_DEFAULT,
          Map.of(),
          "",
          TRACE_SAMPLE_RATIO_DEFAULT,
          DestinationsConfig.DEFAULT);

  private static final int CONNECTIONS_MAX = 64;

  public RouterConfig {
    contacts = List.copyOf(contacts);
    labels = Map.copyOf(labels);
    Tracing.requireEndpoint("router.trace-endpoint", traceEndpoint);
    if (!(traceSampleRatio >= 0 && traceSampleRatio <= 1)) {
      throw new IllegalArgumentException(
          "router.trace-sample-ratio must be from 0 to 1: " + traceSampleRatio);
    }
    if (contacts.isEmpty()) {
      throw new IllegalArgumentException("router.contacts must name at least one node");
    }
    if (connectionsPerNode < 1 || connectionsPerNode > CONNECTIONS_MAX) {
      throw new IllegalArgumentException(
          "router.connections-per-node must be from 1 to 64: " + connectionsPerNode);
    }
    if (auditAccess && tls.ca() == null) {
      throw new IllegalArgumentException(
          "router.audit-access needs router.tls: without it clients are not authenticated");
    }
    if (console.httpsPort() != 0 && tls.ca() == null) {
      throw new IllegalArgumentException(
          "router.console.https-port needs router.tls; without it the whole console is on router.listen.http-port");
    }
    if (closeGrace.isNegative()) {
      throw new IllegalArgumentException("router.close-grace must not be negative: " + closeGrace);
    }
    if (!connectionAgeMax.isZero() && connectionAgeMax.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "router.connection-age-max must be 0 or at least 1s: " + connectionAgeMax);
    }
  }

  /// Returns a copy with the given maximum connection age.
  public RouterConfig withConnectionAgeMax(Duration age) {
    return new RouterConfig(
        listen,
        tls,
        contacts,
        connectionsPerNode,
        closeGrace,
        retry,
        admission,
        kv,
        transactions,
        watch,
        sql,
        postgres,
        console,
        auditAccess,
        age,
        labels,
        traceEndpoint,
        traceSampleRatio,
        destinations);
  }

  /// Returns a copy with the given labels.
  public RouterConfig withLabels(Map<String, String> others) {
    return new RouterConfig(
        listen,
        tls,
        contacts,
        connectionsPerNode,
        closeGrace,
        retry,
        admission,
        kv,
        transactions,
        watch,
        sql,
        postgres,
        console,
        auditAccess,
        connectionAgeMax,
        others,
        traceEndpoint,
        traceSampleRatio,
        destinations);
  }

  /// Returns a copy with the given destinations.
  public RouterConfig withDestinations(DestinationsConfig others) {
    return new RouterConfig(
        listen,
        tls,
        contacts,
        connectionsPerNode,
        closeGrace,
        retry,
        admission,
        kv,
        transactions,
        watch,
        sql,
        postgres,
        console,
        auditAccess,
        connectionAgeMax,
        labels,
        traceEndpoint,
        traceSampleRatio,
        others);
  }

  /// Returns a copy with the given contacts.
  public RouterConfig withContacts(List<String> addresses) {
    return with(listen, tls, addresses, sql, postgres, console);
  }

  /// Returns a copy with the given TLS settings.
  public RouterConfig withTls(TlsConfig protection) {
    return with(listen, protection, contacts, sql, postgres, console);
  }

  /// Returns a copy with the given PostgreSQL protocol settings.
  public RouterConfig withPostgres(PostgresConfig others) {
    return with(listen, tls, contacts, sql, others, console);
  }

  /// Returns a copy with the given SQL settings.
  public RouterConfig withSql(SqlConfig others) {
    return with(listen, tls, contacts, others, postgres, console);
  }

  /// Returns a copy with the given listen addresses.
  public RouterConfig withListen(ListenConfig elsewhere) {
    return with(elsewhere, tls, contacts, sql, postgres, console);
  }

  /// Returns a copy with the given console settings.
  public RouterConfig withConsole(ConsoleConfig others) {
    return with(listen, tls, contacts, sql, postgres, others);
  }

  private RouterConfig with(
      ListenConfig newListen,
      TlsConfig newTls,
      List<String> newContacts,
      SqlConfig newSql,
      PostgresConfig newPostgres,
      ConsoleConfig newConsole) {
    return new RouterConfig(
        newListen,
        newTls,
        newContacts,
        connectionsPerNode,
        closeGrace,
        retry,
        admission,
        kv,
        transactions,
        watch,
        newSql,
        newPostgres,
        newConsole,
        auditAccess,
        connectionAgeMax,
        labels,
        traceEndpoint,
        traceSampleRatio,
        destinations);
  }
}
