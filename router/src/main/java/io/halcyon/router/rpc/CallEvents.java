package io.halcyon.router.rpc;

import com.google.protobuf.Message;
import io.halcyon.proto.v1.AbortTransactionRequest;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.ProtectFeedRequest;
import io.halcyon.proto.v1.SavedTables;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.proto.v1.StartBackupJobRequest;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.router.audit.AuditedObjects;
import io.halcyon.router.txn.TransactionNames;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SystemSettingRules;
import java.util.TreeSet;

/// Adds the object and the change of a gRPC request to its audit event. A request is not validated
/// yet, so a field may hold what its client put there by mistake.
final class CallEvents {
  private CallEvents() {}

  /// For a request that has no field in which a secret or a key could be.
  static AuditEvent whole(AuditEvent event, Message request) {
    return event.with("change", AuditedObjects.text(request));
  }

  /// For a request whose object may be a URL.
  static AuditEvent at(AuditEvent event, String place) {
    return event.on(withoutCredentials(place));
  }

  /// Removes the user information and the query of a URL. A secret key may contain slashes.
  static String withoutCredentials(String place) {
    int scheme = place.indexOf("://");
    if (scheme < 0) {
      return place;
    }
    String start = place.substring(0, scheme + 3);
    int user = place.lastIndexOf('@');
    int query = place.indexOf('?', scheme);
    if (query >= 0 && query < user) {
      return start + "***";
    }
    String rest =
        place.substring(Math.max(user, start.length()), query < 0 ? place.length() : query);
    return start + (user > scheme ? "***" : "") + rest + (query < 0 ? "" : "?***");
  }

  static AuditEvent transfer(AuditEvent event, TransferLeaderRequest request) {
    return whole(event.on("shard " + request.getShard()), request);
  }

  static AuditEvent abort(AuditEvent event, AbortTransactionRequest request) {
    return event.on(TransactionNames.describe(request.getTransaction(), 0, ""));
  }

  /// An invalid value is left out, because PostgreSQL has settings that hold passwords.
  static AuditEvent setting(AuditEvent event, SetSystemSettingRequest request) {
    AuditEvent named = event.on(request.getName());
    if (!request.hasValue()) {
      return named.with("change", "reset");
    }
    try {
      return named.with("value", SystemSettingRules.checked(request.getName(), request.getValue()));
    } catch (SqlError invalid) {
      return named.with("change", "an invalid value");
    }
  }

  static AuditEvent beginTables(AuditEvent event, BeginTablesRequest request) {
    return tables(event, request.getTables()).with("source_cluster", request.getSourceClusterId());
  }

  static AuditEvent tables(AuditEvent event, SavedTables saved) {
    String change = saved.getNewName().isEmpty() ? "restore" : "restore as " + saved.getNewName();
    return event
        .on(AuditedObjects.of(saved.getDatabase(), saved.getNamesList()))
        .with("change", change);
  }

  /// The job's own records have the values of the options that were accepted.
  static AuditEvent job(AuditEvent event, StartBackupJobRequest request) {
    return event
        .on(AuditedObjects.of(request.getDatabase(), request.getTablesList()))
        .with("change", request.getKind().name())
        .with("place", withoutCredentials(request.getDestination() + "/" + request.getPath()))
        .with("options", String.join(", ", new TreeSet<>(request.getOptionsMap().keySet())));
  }

  static AuditEvent follow(AuditEvent event, FollowRequest request) {
    return event
        .on(AuditedObjects.of(request))
        .with("initial_scan", Boolean.toString(request.getInitialScan()))
        .with("resumes", Boolean.toString(request.hasPosition()));
  }

  static AuditEvent protect(AuditEvent event, ProtectFeedRequest request) {
    return at(event, request.getName())
        .with("change", request.getPosition().isEmpty() ? "release" : "protect");
  }
}
