package io.halcyon.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// The rules on what written classes may use and how they may be named.
final class Rules {
  private static final String BENCH = "io.halcyon.bench..";
  private static final Pattern RPC_PACKAGE = Pattern.compile("io\\.halcyon(\\..+)?\\.rpc(\\..+)?");
  private static final Pattern REFUSED_NAME =
      Pattern.compile(".+(Impl|Manager|Helper|Helpers|Util|Utils|Base)|Abstract[A-Z].*");

  /// Everything that reads time, by owner; an empty set stands for the whole class.
  private static final Map<String, Set<String>> TIME =
      Map.of(
          "java.lang.System", Set.of("nanoTime", "currentTimeMillis"),
          "java.time.Clock",
              Set.of("systemUTC", "systemDefaultZone", "system", "tickMillis", "tickSeconds"),
          "java.time.Instant", Set.of("now"),
          "java.time.LocalDate", Set.of("now"),
          "java.time.LocalTime", Set.of("now"),
          "java.time.LocalDateTime", Set.of("now"),
          "java.time.OffsetDateTime", Set.of("now"),
          "java.time.ZonedDateTime", Set.of("now"),
          "java.util.Date", Set.of("<init>"));

  private static final Map<String, Set<String>> RANDOMNESS =
      Map.of(
          "java.util.Random", Set.of(),
          "java.util.SplittableRandom", Set.of(),
          "java.util.concurrent.ThreadLocalRandom", Set.of(),
          "java.security.SecureRandom", Set.of(),
          "java.util.random.RandomGeneratorFactory", Set.of(),
          "java.util.random.RandomGenerator", Set.of("of", "getDefault"),
          "java.util.UUID", Set.of("randomUUID"),
          "java.util.Collections", Set.of("shuffle"),
          "java.lang.Math", Set.of("random"));

  /// The calls that answer "absent" or "empty" when the file system fails.
  private static final Map<String, Set<String>> LENIENT_FILE_CHECKS =
      Map.of(
          "java.nio.file.Files",
          Set.of("exists", "notExists", "isRegularFile", "isDirectory", "isSymbolicLink"),
          "java.io.File",
          Set.of("exists", "isFile", "isDirectory", "list", "listFiles", "length", "lastModified"));

  /// Two gauges of disk usage, and the removal of an unpacked library.
  private static final Set<String> MAY_IGNORE_FILE_ERRORS =
      Set.of("LogInspection", "ProcessResources", "NativeLibrary");

  /// The calls that find or use a member by its name.
  private static final Map<String, Set<String>> REFLECTIVE_ACCESS =
      Map.of(
          "java.lang.Class",
          Set.of(
              "getField",
              "getFields",
              "getDeclaredField",
              "getDeclaredFields",
              "getMethod",
              "getMethods",
              "getDeclaredMethod",
              "getDeclaredMethods",
              "getConstructor",
              "getConstructors",
              "getDeclaredConstructor",
              "getDeclaredConstructors"),
          "java.lang.reflect.AccessibleObject",
          Set.of(),
          "java.lang.reflect.Field",
          Set.of(),
          "java.lang.reflect.Method",
          Set.of(),
          "java.lang.reflect.Constructor",
          Set.of(),
          "java.lang.invoke.MethodHandles$Lookup",
          Set.of(),
          "sun.misc.Unsafe",
          Set.of());

  static final ArchRule ROCKSDB =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.halcyon.raftstorage.engine..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.rocksdb..")
          .because("options and native memory live in one place");

  static final ArchRule RATIS =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.halcyon.raftstorage.ratis..", "io.halcyon.chaos.agent")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.ratis..")
          .because("everyone but who spoils it talks to the ReplicatedLog port");

  /// `StoreOptions` sets two options for which RocksDB's Java API has no public way.
  /// `ThreadCompactionFilter` needs handles of its own methods for RocksDB to call.
  static final ArchRule REFLECTION =
      noClasses()
          .that()
          .resideInAnyPackage("io.halcyon.raftstorage..", "io.halcyon.node..")
          .and()
          .resideOutsideOfPackage("io.halcyon.raftstorage.ratis.internal")
          .and()
          .doNotHaveFullyQualifiedName("io.halcyon.raftstorage.engine.rocks.StoreOptions")
          .and()
          .doNotHaveFullyQualifiedName(
              "io.halcyon.raftstorage.engine.rocks.ThreadCompactionFilter$Native")
          .should()
          .accessTargetWhere(touches("a member is accessed by reflection", REFLECTIVE_ACCESS))
          .because("one package uses Ratis's private members, and checks them at start-up");

  static final ArchRule OBJECT_STORES =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.halcyon.backup.store")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("software.amazon..")
          .because("servers have the library on their class path, and must not load it");

  static final ArchRule JDBC_DRIVER =
      noClasses()
          .that()
          .resideInAnyPackage("io.halcyon.router..", "io.halcyon.sql..", "io.halcyon.node..")
          .and()
          .resideOutsideOfPackage("io.halcyon.router.subscription")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.postgresql..")
          .because("one package decides which of the driver's properties a user can set");

  static final ArchRule GRPC =
      noClasses()
          .that(
              describe(
                  "are outside of rpc packages",
                  type -> !RPC_PACKAGE.matcher(type.getPackageName()).matches()))
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.grpc..");

  static final ArchRule MICROMETER =
      noClasses()
          .that(describe("are not named *Metrics", type -> !outermost(type).endsWith("Metrics")))
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.micrometer..");

  static final ArchRule OPENTELEMETRY =
      noClasses()
          .that(describe("are not OtlpTracing", type -> !outermost(type).endsWith("OtlpTracing")))
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.opentelemetry..")
          .because("the client lacks it, and servers load it only when they trace");

  static final ArchRule CLOCKS =
      noClasses()
          .that()
          .resideOutsideOfPackage(BENCH)
          .and()
          .doNotHaveFullyQualifiedName("io.halcyon.core.hlc.SystemClock")
          .should()
          .accessTargetWhere(touches("time is read", TIME))
          .because("only SystemClock reads time, so that tests can inject it");

  static final ArchRule RANDOM =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("io.halcyon.core.runtime.Randomness")
          .should()
          .accessTargetWhere(touches("randomness is made", RANDOMNESS))
          .because("only Randomness creates it, so that tests can seed it");

  static final ArchRule SLEEP =
      noClasses()
          .should()
          .accessTargetWhere(
              touches("a thread sleeps", Map.of("java.lang.Thread", Set.of("sleep"))))
          .because("waiting goes through the clock or a condition");

  static final ArchRule FILE_CHECKS =
      noClasses()
          .that()
          .resideOutsideOfPackages(BENCH, "io.halcyon.chaos..")
          .and(describe("decide on data", t -> !MAY_IGNORE_FILE_ERRORS.contains(outermost(t))))
          .should()
          .accessTargetWhere(touches("an I/O error reads as absence", LENIENT_FILE_CHECKS))
          .because("only \"no such file\" means absent; use StrictFiles");

  static final ArchRule RELOCATED =
      noClasses()
          .should()
          .accessTargetWhere(
              touches(
                  "a method with a type of gRPC or Netty is called on the client's API",
                  Map.of(
                      "io.halcyon.rpc.tls.Tls", Set.of("grpcClient", "grpcServer"),
                      "io.halcyon.rpc.tls.Login", Set.of("headers", "of"))))
          .because("the copies in the client's jar have relocated types; use GrpcSecurity");

  static final ArchRule NAMES =
      noClasses()
          .should(
              have(
                  describe(
                      "a refused name",
                      type -> REFUSED_NAME.matcher(type.getSimpleName()).matches())))
          .because("implementations are named by what differs");

  static final ArchRule PACKAGES =
      noClasses()
          .should()
          .resideInAnyPackage("..util..", "..utils..", "..common..", "..impl..", "..model..")
          .because("packages are features");

  private Rules() {}

  private static String outermost(JavaClass type) {
    return type.getEnclosingClass().map(Rules::outermost).orElse(type.getSimpleName());
  }

  private static DescribedPredicate<JavaAccess<?>> touches(
      String description, Map<String, Set<String>> members) {
    return describe(
        description,
        access -> {
          Set<String> names = members.get(access.getTargetOwner().getName());
          return names != null && (names.isEmpty() || names.contains(access.getTarget().getName()));
        });
  }
}
