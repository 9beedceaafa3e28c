import io.halcyon.client.HalcyonClient;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.Halcyon;
import java.nio.file.Path;
import java.util.List;

/// Uses the classes that several of Halcyon's jars contain. tests/architecture/record-release.sh compiles it
/// against a release, and PackagedJarsCheck runs the result against this build.
public final class Program {
  public static List<Object> run(String router, Path authority, Path certificate, Path key)
      throws Exception {
    Tls tls = Tls.client(new PemFiles(authority, certificate, key));
    Login login = new Login("ann", "secret");
    Endpoints routers = new Endpoints(List.of(router), tls);
    try (HalcyonClient client = HalcyonClient.builder().routers(routers).build()) {
      client.put("greeting", "hello");
      return List.of(
          client.get("greeting").orElseThrow().text(),
          tls.grpcClient().isClient(),
          tls.grpcServer().isServer(),
          Login.of(login.headers()).orElseThrow().user(),
          HlcTimestamp.millisOf(0),
          Halcyon.cluster(1).tls().getClass().getSimpleName());
    }
  }
}
