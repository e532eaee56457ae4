import java.net.URI;
import java.util.Arrays;
import java.util.List;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Main URL NAME: uses the generated client as generated.spec.ts expects, and leaves after a line of input. */
public class Main {
  public static void main(String[] args) throws Exception {
    String name = args[1];
    ApiClient client = new ApiClient().setBasePath(args[0]).setReadTimeout(40_000);
    client.setBearerToken("team");
    RegistryApi registry = new RegistryApi(client);
    ConfigApi config = new ConfigApi(client);
    LocksApi locks = new LocksApi(client);

    List<String> tags = Arrays.asList("a", "b");
    RegisterDto instance = new RegisterDto().id("one").address("127.0.0.1").port((long) URI.create(args[0]).getPort());
    instance.tags(tags).ttlMs(60_000L).check(new CheckDto().kind(CheckDto.KindEnum.TCP));
    String leaseId = registry.registerInstance(name, instance).getLease().getLeaseId();
    registry.renewInstance(name, "one", leaseId);
    registry.updateInstance(name, "one", new UpdateInstanceDto().weight(2.0), leaseId);
    InstanceList listed = registry.listInstances(name, null, null, tags, null, null, null, null, null, "kind=observer");
    System.out.println("registered " + listed.getInstances().get(0).getRegisteredAtMs());

    String revision = null;
    for (int count = 0; count < 2; count++) {
      EffectiveConfiguration effective =
          config.getEffectiveConfig("shop", name, revision, null, null, "one", null, true, null, "first", null, null, null);
      revision = effective.getRevision();
      config.acknowledgeRelease("shop", name, "one", new AcknowledgementDto().revision(revision).incarnation("first"));
      System.out.println("greeting " + effective.getValues().get("greeting"));
    }
    System.out.println("emergency " + config.getRelease("shop", name, 2L).getEmergency());

    HeldLease held = locks.acquireLockLease(name, new AcquireDto().ttlMs(60_000L));
    Long token = locks.renewLockLease(name, held.getLeaseId()).getFence().getToken();
    System.out.println("fence " + token);

    System.in.read();
    locks.releaseLockLease(name, held.getLeaseId());
    registry.deregisterInstance(name, "one", leaseId);
    config.endSubscription("shop", name, "one", null, "first", null);
  }
}
