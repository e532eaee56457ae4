package projects;

import java.io.File;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.felix.framework.FrameworkFactory;
import org.osgi.framework.*;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.remoteserviceadmin.*;

/**
 * An Apache Felix container with Aries' discovery bundles. It takes the part of the topology manager: it hands endpoints to the
 * discovery, and listens for those that the discovery finds. Arguments: the connect string, the session timeout, a storage directory.
 */
public final class AriesDriver {
  private static final String DISCOVERY = "org.apache.aries.rsa.discovery.zookeeper";
  private static final String SCOPE = "(objectClass=*)";

  /** The jars of the class path that are installed as bundles. */
  private static final List<String> BUNDLES = List.of("org.osgi.util.", "org.apache.felix.configadmin", "org.apache.felix.scr", "org.apache.aries.rsa.");

  /** The packages that bundles get from the class path. */
  private static final String SHARED_PACKAGES = String.join(",",
      "org.osgi.service.cm;version=1.6.0",
      "org.osgi.service.remoteserviceadmin;version=1.1.0",
      "javax.xml.bind;javax.xml.bind.annotation",
      "org.slf4j;version=1.7.30",
      "org.apache.zookeeper;org.apache.zookeeper.data;org.apache.zookeeper.server;org.apache.zookeeper.server.quorum;version=3.8.4");

  private final BundleContext context;
  private final Map<String, Object> colours = new ConcurrentHashMap<>();

  private AriesDriver(String storage) throws Exception {
    var framework = new FrameworkFactory().newFramework(Map.of(
        Constants.FRAMEWORK_STORAGE, storage,
        Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, SHARED_PACKAGES));
    framework.start();
    context = framework.getBundleContext();
  }

  public static void main(String[] args) throws Exception {
    AriesDriver driver = new AriesDriver(args[2]);
    driver.startBundles();
    driver.configure(args[0], args[1]);
    driver.listen();
    Commands.serve(driver::run);
  }

  private void startBundles() throws BundleException {
    List<Bundle> installed = new ArrayList<>();
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      File jar = new File(path);
      if (BUNDLES.stream().anyMatch(jar.getName()::startsWith)) installed.add(context.installBundle(jar.toURI().toString()));
    }
    for (Bundle bundle : installed) bundle.start();
  }

  /** Aries joins one host and one port with a colon, so a list of members is split at its last colon. */
  private void configure(String connectString, String sessionTimeoutMs) throws Exception {
    int colon = connectString.lastIndexOf(':');
    var admin = context.getService(context.getServiceReference(ConfigurationAdmin.class));
    admin.getConfiguration(DISCOVERY, "?").update(new Hashtable<>(Map.of(
        "zookeeper.host", connectString.substring(0, colon),
        "zookeeper.port", connectString.substring(colon + 1),
        "zookeeper.timeout", sessionTimeoutMs)));
  }

  private void listen() {
    EndpointEventListener listener = (event, filter) -> {
      EndpointDescription endpoint = event.getEndpoint();
      if (event.getType() == EndpointEvent.REMOVED) colours.remove(endpoint.getId());
      else colours.put(endpoint.getId(), endpoint.getProperties().get("colour"));
    };
    var properties = new Hashtable<>(Map.of(EndpointEventListener.ENDPOINT_LISTENER_SCOPE, SCOPE));
    context.registerService(EndpointEventListener.class, listener, properties);
  }

  private Object run(String[] words) throws Exception {
    return switch (words[0]) {
      case "ready" -> !publishers().isEmpty();
      case "endpoints" -> colours;
      case "add" -> publish(EndpointEvent.ADDED, words[1], words[2]);
      case "modify" -> publish(EndpointEvent.MODIFIED, words[1], words[2]);
      case "remove" -> publish(EndpointEvent.REMOVED, words[1], "");
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  private Collection<ServiceReference<EndpointEventListener>> publishers() throws InvalidSyntaxException {
    return context.getServiceReferences(EndpointEventListener.class, "(" + DISCOVERY + "=true)");
  }

  private Object publish(int type, String id, String colour) throws InvalidSyntaxException {
    var endpoint = new EndpointDescription(Map.of(
        Constants.OBJECTCLASS, new String[] {"shop.Service"},
        RemoteConstants.ENDPOINT_ID, id,
        RemoteConstants.SERVICE_IMPORTED_CONFIGS, "shop",
        "colour", colour));
    context.getService(publishers().iterator().next()).endpointChanged(new EndpointEvent(type, endpoint), SCOPE);
    return null;
  }
}
