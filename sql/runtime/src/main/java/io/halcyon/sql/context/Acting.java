package io.halcyon.sql.context;

/// On whose behalf a statement runs (docs/internals/catalog-and-ddl.md#privileges).
///
/// @param user whose rights it has: `current_user`
/// @param sessionUser the login, unless `SET SESSION AUTHORIZATION` has named another role
/// @param login who has connected
public record Acting(String user, String sessionUser, Reason reason, String login) {
  public Acting(String user, String login, Reason reason) {
    this(user, login, reason, login);
  }

  /// Why it has that user's rights.
  public enum Reason {
    LOGIN,
    /// `SET ROLE` or `SET SESSION AUTHORIZATION`: for as long as the login is allowed to.
    ROLE,
    /// It is in the body of a `SECURITY DEFINER` function, or works for a relation's owner.
    DEFINER
  }

  /// Returns that of a statement; one without a session acts for its user.
  public static Acting of(SessionContext context) {
    Acting acting = context.services().acting();
    return acting == null ? new Acting(context.user(), context.user(), Reason.LOGIN) : acting;
  }

  /// Returns how a log names it.
  public String described() {
    return user.equals(login) ? user : login + " as " + user;
  }
}
