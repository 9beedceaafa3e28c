package io.halcyon.sql.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.error.SqlError;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// No check passes because an implementation has forgotten it.
class SessionServicesTest {
  private static final List<Class<?>> CHECKING =
      List.of(SessionIdentity.class, UserPrivileges.class, ObjectAccess.class, RoleSwitch.class);

  @Test
  void noServiceHasADefaultMethod() {
    List<Class<?>> services = servicesOf(Arrays.stream(SessionServices.class.getMethods()));

    assertThat(services).containsAll(CHECKING);
    assertThat(defaultsOf(SessionServices.class)).isEmpty();
    assertThat(defaultsOf(AuditAndQuotaHook.class)).isEmpty();
    assertThat(services.stream().flatMap(SessionServicesTest::defaultsOf)).isEmpty();
  }

  @Test
  void partialServicesInheritNoCheck() {
    List<Class<?>> inherited = servicesOf(defaultsOf(PartialServices.class));

    assertThat(inherited).contains(SequenceAccess.class).doesNotContainAnyElementsOf(CHECKING);
    assertThat(inherited.stream().flatMap(service -> Arrays.stream(service.getMethods())))
        .noneMatch(method -> method.getName().matches("(require|may|verify)[A-Z].*"));
  }

  @Test
  void codeOutsideASessionHasNoPrivilegeAndCannotSwitchRoles() {
    SessionContext context = SessionContext.FOR_TEXTS;
    UserPrivileges privileges = context.services().privileges();
    RoleSwitch roles = context.services().roleSwitch();

    assertThat(privileges.superuser()).isFalse();
    assertThat(privileges.mayExecute("pg_reload_conf")).isFalse();
    assertThatThrownBy(() -> privileges.requireSignal(1, context.user(), context))
        .isInstanceOf(SqlError.class);
    assertThatThrownBy(() -> roles.runAs("owner", context, SessionContext::user))
        .isInstanceOf(SqlError.class);
    assertThatThrownBy(() -> roles.confinedTo("owner", context, SessionContext::user))
        .isInstanceOf(SqlError.class);
  }

  private static List<Class<?>> servicesOf(Stream<Method> accessors) {
    return accessors
        .<Class<?>>map(Method::getReturnType)
        .filter(type -> type.isInterface() && type.getPackageName().endsWith(".context"))
        .toList();
  }

  private static Stream<Method> defaultsOf(Class<?> type) {
    return Arrays.stream(type.getMethods()).filter(Method::isDefault);
  }
}
