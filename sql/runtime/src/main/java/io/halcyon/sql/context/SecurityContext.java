package io.halcyon.sql.context;

/// The identities with which a statement runs (docs/internals/catalog-and-ddl.md#privileges).
///
/// @param user the role whose privileges apply: `current_user`
/// @param sessionUser the login, unless `SET SESSION AUTHORIZATION` has named another role
/// @param login the role that connected
public record SecurityContext(String user, String sessionUser, Reason reason, String login) {
  public SecurityContext(String user, String login, Reason reason) {
    this(user, login, reason, login);
  }

  /// Why the statement has that user's privileges.
  public enum Reason {
    LOGIN,
    /// `SET ROLE` or `SET SESSION AUTHORIZATION`, valid as long as the login may assume the role.
    ROLE,
    /// The statement is in a `SECURITY DEFINER` function, or runs on behalf of a relation's owner.
    DEFINER
  }

  /// Returns the identities of a statement. Without a session, all are the context's user.
  public static SecurityContext of(SessionContext context) {
    SecurityContext securityContext = context.services().identity().securityContext();
    return securityContext == null
        ? new SecurityContext(context.user(), context.user(), Reason.LOGIN)
        : securityContext;
  }
}
