package io.halcyon.router.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.ClassPath;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.proto.v1.StartBackupJobRequest;
import io.halcyon.router.access.RequestCategory;
import io.halcyon.router.rpc.CallPolicy.Recording;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallPoliciesTest {
  private static final List<MethodDescriptor<?, ?>> METHODS = new ArrayList<>();

  @BeforeAll
  static void findTheCallsOfAllPublicServices() throws IOException, ReflectiveOperationException {
    for (var type :
        ClassPath.from(AdminGrpc.class.getClassLoader())
            .getTopLevelClasses(AdminGrpc.class.getPackageName())) {
      if (type.getSimpleName().endsWith("Grpc")) {
        Object service = type.load().getMethod("getServiceDescriptor").invoke(null);
        METHODS.addAll(((ServiceDescriptor) service).getMethods());
      }
    }
  }

  private static CallPolicy policy(String name) {
    return Objects.requireNonNull(CallPolicies.of(name), name + " needs a policy");
  }

  private static CallPolicy policy(MethodDescriptor<?, ?> method) {
    return policy(method.getFullMethodName());
  }

  @Test
  void everyCallHasAPolicyAndOnlyTheseAdministrativeOnesLeaveNoRecord() {
    assertThat(METHODS)
        .filteredOn(method ->
            policy(method).category() == RequestCategory.ADMINISTRATION
                && policy(method).recording() == Recording.NONE)
        .extracting(MethodDescriptor::getBareMethodName)
        .containsExactlyInAnyOrder(
            "GetCluster",
            "CompareReplicas",
            "GetBackupJob",
            "GetHistory",
            "ListTransactions",
            "GetTransaction");
  }

  @Test
  void onlySuperusersMayCallTheAdministrativeServices() {
    assertThat(METHODS)
        .filteredOn(method -> method.getFullMethodName().matches(".*\\.(Admin|Backup|History)/.*"))
        .isNotEmpty()
        .allMatch(method -> policy(method).category() == RequestCategory.ADMINISTRATION);
  }

  /// `AuditedCall` holds a call back only at the end of its requests.
  @Test
  void aRecordedCallHasOneRequestWhichMayBeEmpty() {
    assertThat(METHODS)
        .filteredOn(method -> policy(method).recording() != Recording.NONE)
        .isNotEmpty()
        .allSatisfy(method -> {
          assertThat(method.getType().clientSendsOneMessage()).isTrue();
          Object empty =
              ((MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller())
                  .getMessagePrototype();
          assertThat(method.getFullMethodName())
              .endsWith(policy(method).ofRequest().apply(Objects.requireNonNull(empty)).action());
        });
  }

  @ParameterizedTest
  @CsvSource({
    "/backups/a@b,/backups/a@b",
    "s3://bucket/daily,s3://bucket/daily",
    "s3://key:se/cr@et@bucket/daily,s3://***@bucket/daily",
    "s3://bucket/daily?token=secret,s3://bucket/daily?***",
    "s3://key:se?cret@bucket,s3://***",
    "a@b://c,a@b://c"
  })
  void aPlaceLosesItsCredentials(String place, String recorded) {
    assertThat(CallEvents.withoutCredentials(place)).isEqualTo(recorded);
  }

  @Test
  void secretsInTheWrongFieldsAreLeftOut() {
    var job =
        StartBackupJobRequest.newBuilder()
            .setDestination("s3://key:hunter2@bucket")
            .putOptions("secret_key", "hunter2");
    var setting =
        SetSystemSettingRequest.newBuilder().setName("primary_conninfo").setValue("hunter2");

    assertThat(policy("halcyon.v1.Backup/StartBackupJob").ofRequest().apply(job.build()).toString())
        .contains("bucket", "secret_key")
        .doesNotContain("hunter2");
    assertThat(
            policy("halcyon.v1.Admin/SetSystemSetting")
                .ofRequest()
                .apply(setting.build())
                .toString())
        .contains("primary_conninfo")
        .doesNotContain("hunter2");
  }
}
