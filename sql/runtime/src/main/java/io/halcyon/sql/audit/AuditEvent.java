package io.halcyon.sql.audit;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// What a user does or tries to do. No part may contain a password or another secret. The parts may
/// be any text of any length, which the trail escapes and bounds.
///
/// @param action for instance the command tag
/// @param object the qualified names of the objects; empty if there are none
/// @param role the current role; empty if it is the login role
/// @param details further fields in their order, such as `change`. Their names are constants.
public record AuditEvent(
    AuditClass auditClass, String action, String object, String role, Map<String, String> details) {
  /// The fields that the trail and the log's encoders write themselves.
  private static final Set<String> RESERVED =
      Set.of(
          ("time level message logger thread error router seq id user role authenticated from"
                  + " protocol session database class did object outcome sqlstate status occurred"
                  + " continued")
              .split(" ", -1));

  public AuditEvent {
    for (String name : details.keySet()) {
      if (RESERVED.contains(name)
          || !name.chars().allMatch(c -> c == '_' || (c < 128 && Character.isLetter(c)))) {
        throw new IllegalArgumentException("an audit record cannot have a field named " + name);
      }
    }
    details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
  }

  public static AuditEvent of(AuditClass auditClass, String action, String object) {
    return new AuditEvent(auditClass, action, object, "", Map.of());
  }

  /// Returns this event with an object.
  public AuditEvent on(String names) {
    return new AuditEvent(auditClass, action, names, role, details);
  }

  /// Returns this event with a current role.
  public AuditEvent as(String currentRole) {
    return new AuditEvent(auditClass, action, object, currentRole, details);
  }

  /// Returns this event with one more field, or with a new value for it.
  public AuditEvent with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(details);
    more.put(name, value);
    return new AuditEvent(auditClass, action, object, role, more);
  }
}
