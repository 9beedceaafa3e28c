package io.halcyon.router.rpc;

import static io.halcyon.router.access.RequestCategory.ADMINISTRATION;
import static io.halcyon.router.access.RequestCategory.KEY_VALUE;
import static io.halcyon.router.access.RequestCategory.SQL;
import static io.halcyon.router.rpc.CallPolicy.Recording.BY_SERVICE;
import static io.halcyon.router.rpc.CallPolicy.Recording.EACH;
import static io.halcyon.router.rpc.CallPolicy.Recording.NONE;
import static io.halcyon.router.rpc.CallPolicy.Recording.SERIES;
import static io.halcyon.router.rpc.CallPolicy.Recording.START;
import static io.halcyon.sql.audit.AuditClass.ADMIN;
import static io.halcyon.sql.audit.AuditClass.BACKUP;
import static io.halcyon.sql.audit.AuditClass.ERASURE;
import static io.halcyon.sql.audit.AuditClass.FEED;
import static io.halcyon.sql.audit.AuditClass.MISC;
import static io.halcyon.sql.audit.AuditClass.SETTING;

import io.grpc.MethodDescriptor;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.BackupGrpc;
import io.halcyon.proto.v1.FeedsGrpc;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.LeasesGrpc;
import io.halcyon.proto.v1.LocksGrpc;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.TransactionsGrpc;
import io.halcyon.router.access.RequestCategory;
import io.halcyon.router.rpc.CallPolicy.Recording;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The policy of every gRPC call of a router. A call that is not listed here is refused.
final class CallPolicies {
  private static final Set<String> PUBLIC_SERVICES =
      Set.of("grpc.health.v1.Health", "grpc.reflection.v1.ServerReflection");

  // By full name. Not changed after the class is initialized.
  private static final Map<String, CallPolicy> POLICIES = new HashMap<>();

  static {
    dataCalls();
    adminCalls();
    backupCalls();
    historyCalls();
  }

  private CallPolicies() {}

  /// Returns whether a service answers every client, and leaves no record.
  static boolean isPublic(@Nullable String service) {
    return service != null && PUBLIC_SERVICES.contains(service);
  }

  static @Nullable CallPolicy of(String fullMethodName) {
    return POLICIES.get(fullMethodName);
  }

  private static void dataCalls() {
    // The engine audits statements, and `KeyGuard` the use of keys.
    unrecorded(SQL, MISC, SqlGrpc.SERVICE_NAME, "Execute Session");
    unrecorded(
        KEY_VALUE,
        MISC,
        KvGrpc.SERVICE_NAME,
        "Get Put Delete Increment MultiGet Batch Conditional Scan Watch WatchRange DeleteRange"
            + " Count");
    // The Java client opens this stream even if it runs only SQL. Each operation is authorized.
    unrecorded(SQL, MISC, KvGrpc.SERVICE_NAME, "Pipeline");
    unrecorded(
        KEY_VALUE,
        MISC,
        LeasesGrpc.SERVICE_NAME,
        "Grant KeepAlive Revoke TimeToLive ListLeasedKeys");
    unrecorded(
        KEY_VALUE, MISC, LocksGrpc.SERVICE_NAME, "Acquire Release Proclaim GetHolder Observe");
    unrecorded(KEY_VALUE, MISC, TransactionsGrpc.SERVICE_NAME, "Session Execute Status");
    add(FeedsGrpc.getFollowMethod(), SQL, FEED, START, CallEvents::follow, _ -> Map.of());
    add(FeedsGrpc.getProtectFeedMethod(), SQL, FEED, SERIES, CallEvents::protect, _ -> Map.of());
  }

  private static void adminCalls() {
    unrecorded(
        ADMINISTRATION, ADMIN, TransactionsGrpc.SERVICE_NAME, "ListTransactions GetTransaction");
    unrecorded(ADMINISTRATION, ADMIN, AdminGrpc.SERVICE_NAME, "GetCluster CompareReplicas");
    admin(TransactionsGrpc.getAbortTransactionMethod(), ADMIN, EACH, CallEvents::abort);
    admin(AdminGrpc.getDrainNodeMethod(), ADMIN, EACH, (e, r) -> e.on("node " + r.getNode()));
    admin(AdminGrpc.getUndrainNodeMethod(), ADMIN, EACH, (e, r) -> e.on("node " + r.getNode()));
    admin(
        AdminGrpc.getDecommissionNodeMethod(), ADMIN, EACH, (e, r) -> e.on("node " + r.getNode()));
    admin(
        AdminGrpc.getRecommissionNodeMethod(), ADMIN, EACH, (e, r) -> e.on("node " + r.getNode()));
    admin(AdminGrpc.getTransferLeaderMethod(), ADMIN, EACH, CallEvents::transfer);
    admin(AdminGrpc.getSetRebalanceMethod(), ADMIN, EACH, CallEvents::whole);
    admin(AdminGrpc.getChangeRingMethod(), ADMIN, EACH, CallEvents::whole);
    admin(AdminGrpc.getChangePlacementMethod(), ADMIN, EACH, CallEvents::whole);
    admin(AdminGrpc.getFinalizeUpgradeMethod(), ADMIN, EACH, (e, _) -> e);
    admin(AdminGrpc.getHoldHistoryMethod(), ADMIN, SERIES, (e, r) -> e.on(r.getHolder()));
    admin(AdminGrpc.getSetSystemSettingMethod(), SETTING, EACH, CallEvents::setting);
  }

  private static void backupCalls() {
    unrecorded(ADMINISTRATION, BACKUP, BackupGrpc.SERVICE_NAME, "GetBackupJob");
    admin(BackupGrpc.getBeginExportMethod(), BACKUP, SERIES, (e, r) -> e.on(r.getDatabase()));
    admin(BackupGrpc.getExportMethod(), BACKUP, SERIES, (e, r) -> CallEvents.at(e, r.getPlace()));
    admin(BackupGrpc.getLoadMethod(), BACKUP, SERIES, (e, _) -> e);
    admin(BackupGrpc.getKeepTablesMethod(), BACKUP, SERIES, (e, _) -> e);
    admin(BackupGrpc.getBeginTablesMethod(), BACKUP, EACH, CallEvents::beginTables);
    admin(
        BackupGrpc.getFinishTablesMethod(),
        BACKUP,
        EACH,
        (e, r) -> CallEvents.tables(e, r.getTables()));
    add(
        BackupGrpc.getStartBackupJobMethod(),
        ADMINISTRATION,
        BACKUP,
        EACH,
        CallEvents::job,
        started -> Map.of("job", Integer.toString(started.getJob())));
  }

  private static void historyCalls() {
    unrecorded(ADMINISTRATION, ADMIN, HistoryGrpc.SERVICE_NAME, "GetHistory");
    admin(
        HistoryGrpc.getProtectHistoryMethod(),
        ADMIN,
        SERIES,
        (e, r) -> CallEvents.at(e, r.getName()));
    admin(
        HistoryGrpc.getReleaseHistoryMethod(),
        ADMIN,
        EACH,
        (e, r) -> CallEvents.at(e, r.getName()));
    // A continuous backup repeats it in every round.
    admin(
        HistoryGrpc.getRecordBackupMethod(),
        BACKUP,
        SERIES,
        (e, r) -> CallEvents.at(e, r.getPlace()));
    admin(
        HistoryGrpc.getForgetBackupMethod(),
        BACKUP,
        EACH,
        (e, r) -> CallEvents.at(e, r.getPlace()));
    admin(HistoryGrpc.getEraseMethod(), ERASURE, BY_SERVICE, (e, _) -> e);
  }

  private static void unrecorded(
      RequestCategory category, AuditClass auditClass, String service, String methods) {
    for (String method : methods.split(" ", -1)) {
      String name = MethodDescriptor.generateFullMethodName(service, method);
      AuditEvent event = event(auditClass, name);
      POLICIES.put(name, new CallPolicy(category, NONE, event, _ -> event, _ -> Map.of()));
    }
  }

  private static <Q> void admin(
      MethodDescriptor<Q, ?> method,
      AuditClass auditClass,
      Recording recording,
      BiFunction<AuditEvent, Q, AuditEvent> ofRequest) {
    add(method, ADMINISTRATION, auditClass, recording, ofRequest, _ -> Map.of());
  }

  private static <Q, A> void add(
      MethodDescriptor<Q, A> method,
      RequestCategory category,
      AuditClass auditClass,
      Recording recording,
      BiFunction<AuditEvent, Q, AuditEvent> ofRequest,
      Function<A, Map<String, String>> ofResponse) {
    AuditEvent event = event(auditClass, method.getFullMethodName());
    Class<Q> requests = typeOf(method.getRequestMarshaller());
    Class<A> responses = typeOf(method.getResponseMarshaller());
    POLICIES.put(
        method.getFullMethodName(),
        new CallPolicy(
            category,
            recording,
            event,
            request -> ofRequest.apply(event, requests.cast(request)),
            response -> ofResponse.apply(responses.cast(response))));
  }

  private static <T> Class<T> typeOf(MethodDescriptor.Marshaller<T> marshaller) {
    return ((MethodDescriptor.ReflectableMarshaller<T>) marshaller).getMessageClass();
  }

  /// Names a call like `Admin/DrainNode`.
  private static AuditEvent event(AuditClass auditClass, String fullName) {
    return AuditEvent.of(auditClass, fullName.substring(fullName.lastIndexOf('.') + 1), "");
  }
}
