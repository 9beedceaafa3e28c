package io.halcyon.router.peers;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.router.activity.StatementLog;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SystemSettingRules;
import io.halcyon.sql.settings.SystemSettings;
import io.halcyon.sql.settings.TransactionModes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies the settings of `ALTER SYSTEM` at this router, over its configured default isolation.
/// They are part of the cluster state, which every router follows and has before it serves.
/// Thread-safe.
public final class SharedSettings implements SystemSettings {
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(15);
  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();
  static final RouterQuestion APPLIED =
      RouterQuestion.newBuilder()
          .setGetAppliedSettings(RouterQuestion.GetAppliedSettings.getDefaultInstance())
          .build();

  private final ClusterView view;
  private final ClusterAdmin admin;
  private final PeerRouters peers;
  private final StatementLog statements;
  private final PhysicalClock clock;
  private final Supplier<String> address;
  private final ClusterIsolation isolation;

  private volatile Values values = Values.NONE;
  private volatile long version = -1;

  /// @param address `host:port` of this router
  public SharedSettings(
      ClusterView view,
      ClusterAdmin admin,
      PeerRouters peers,
      StatementLog statements,
      PhysicalClock clock,
      Supplier<String> address,
      ClusterIsolation isolation) {
    this.view = view;
    this.admin = admin;
    this.peers = peers;
    this.statements = statements;
    this.clock = clock;
    this.address = address;
    this.isolation = isolation;
  }

  /// Called for every request of a session, so a change applies before the next statement.
  @Override
  public Values current() {
    ClusterState state = view.current().state();
    if (state.getVersion() > version) {
      apply(state);
    }
    return values;
  }

  private synchronized void apply(ClusterState state) {
    if (state.getVersion() <= version) {
      return;
    }
    Map<String, String> altered = new HashMap<>();
    if (!isolation.configured().equals(ClusterIsolation.BUILT_IN)) {
      altered.put(TransactionModes.DEFAULT_ISOLATION, isolation.configured());
    }
    altered.putAll(ClusterSettings.ofSql(state.getSettingsMap()));
    String slow = altered.getOrDefault(SystemSettingRules.SLOW_STATEMENT, "");
    statements.slowMillis(slow.matches("-?[0-9]{1,10}") ? Long.valueOf(slow) : null);
    Values next =
        new Values(
            Map.copyOf(altered),
            Map.of(SystemSettingRules.SLOW_STATEMENT, Long.toString(statements.slowMillis())));
    // Sessions compare the values on each request, which is fastest if the object is the same.
    if (!next.equals(values)) {
      values = next;
    }
    version = state.getVersion();
  }

  /// Returns this router's response to {@link #APPLIED}.
  RouterAnswer applied() {
    apply(view.current().state());
    return RouterAnswer.newBuilder()
        .setAppliedSettings(
            RouterAnswer.AppliedSettings.newBuilder()
                .setRouter(address.get())
                .setStateVersion(version))
        .setIsolation(isolation.local())
        .addAllRelayedLinks(isolation.relayedLinks().get())
        .build();
  }

  @Override
  public void alter(@Nullable String name, @Nullable String value) {
    SetSystemSettingRequest.Builder request =
        SetSystemSettingRequest.newBuilder().setName(name == null ? "" : name);
    if (value != null) {
      request.setValue(value);
    }
    long stored;
    try {
      stored = admin.setSystemSetting(request.build(), STORE_TIMEOUT).getStateVersion();
    } catch (HalcyonException e) {
      throw error(e.failure());
    }
    long deadline = clock.monotonicNanos() + APPLY_TIMEOUT.toNanos();
    while (view.current().version() < stored && clock.monotonicNanos() - deadline < 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private static SqlError error(Failure failure) {
    return failure instanceof Failure.Invalid
        ? new SqlError(SqlState.INVALID_PARAMETER_VALUE, failure.message())
        : new SqlError(
                failure.safeToRetry()
                    ? SqlState.CANNOT_CONNECT_NOW
                    : SqlState.STATEMENT_COMPLETION_UNKNOWN,
                "ALTER SYSTEM was not confirmed: " + failure.message())
            .withHint("Run the statement again.");
  }

  @Override
  public List<String> awaitRouters() {
    long deadline = clock.monotonicNanos() + APPLY_TIMEOUT.toNanos();
    PeerRouters routers = peers.withLocal(_ -> applied());
    PeerRouters.Responses responses = routers.broadcast(APPLIED, _ -> false);
    // The router that ran ALTER SYSTEM has waited for the new state, so the newest version includes
    // the change.
    long newest =
        responses.responses().stream()
            .mapToLong(answer -> answer.getAppliedSettings().getStateVersion())
            .max()
            .orElseThrow();
    while (!behind(responses, newest).isEmpty() && clock.monotonicNanos() - deadline < 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
      responses = routers.broadcast(APPLIED, _ -> false);
    }
    return Stream.concat(behind(responses, newest).stream(), responses.unresponsive().stream())
        .toList();
  }

  private static List<String> behind(PeerRouters.Responses responses, long version) {
    return responses.responses().stream()
        .map(RouterAnswer::getAppliedSettings)
        .filter(each -> each.getStateVersion() < version)
        .map(each -> "router " + each.getRouter())
        .toList();
  }
}
