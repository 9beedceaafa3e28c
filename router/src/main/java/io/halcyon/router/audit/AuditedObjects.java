package io.halcyon.router.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import java.util.ArrayList;
import java.util.List;

/// Names the objects of requests alike, whether they come from a command, the console or a job.
public final class AuditedObjects {
  private AuditedObjects() {}

  /// Returns what a backup or a restore covers.
  public static String of(String database, List<String> tables) {
    List<String> parts = new ArrayList<>();
    if (!database.isEmpty()) {
      parts.add("database " + database);
    }
    tables.forEach(table -> parts.add("table " + table));
    return parts.isEmpty() ? "all" : String.join(", ", parts);
  }

  /// Returns what a feed follows.
  public static String of(FollowRequest request) {
    List<String> parts = new ArrayList<>();
    request.getTablesList().forEach(table -> parts.add("table " + table));
    for (ByteString prefix : request.getKeyPrefixesList()) {
      parts.add(
          KeyAccess.ofPrefix(KeyRight.READ, StoredKey.kv(prefix.toByteArray())).auditPrefix());
    }
    return String.join(", ", parts);
  }

  /// Returns all fields of a request, none of which may be able to hold a secret or a key.
  public static String text(Message request) {
    return TextFormat.printer().emittingSingleLine(true).printToString(request).strip();
  }
}
