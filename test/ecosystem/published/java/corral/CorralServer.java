package corral;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * A Corral server with the configuration of a test. Servers that stand alone share one process; each member of an ensemble has its own, since
 * tests kill members.
 */
public final class CorralServer {
    private static final AtomicInteger COUNT = new AtomicInteger();
    private static final Deque<ServerHost> SPARE_HOSTS = new ArrayDeque<>();
    private static ServerHost sharedHost;

    private final ServerHost host;
    private final boolean isMember;
    private final String file;
    /** The client port, also when the configuration leaves its choice to the system. */
    public final int port;

    public CorralServer(Properties properties) throws Exception {
        addSystemProperties(properties);
        String name = "server-" + COUNT.incrementAndGet();
        file = new File(System.getProperty("corral.logs"), name + ".cfg").getPath();
        try (PrintWriter out = new PrintWriter(file, StandardCharsets.UTF_8)) {
            new TreeMap<>(properties).forEach((key, value) -> out.println(key + "=" + value));
        }
        isMember = properties.containsKey("server.2");
        host = isMember ? hostOfMember(name, properties) : sharedHost();
        port = host.start(file);
        if (isMember) StartingEnsembles.started(properties, port);
    }

    private static synchronized ServerHost sharedHost() throws IOException {
        if (sharedHost == null || !sharedHost.isAlive()) sharedHost = new ServerHost("servers-" + COUNT.get());
        return sharedHost;
    }

    /** Tests start the members of an ensemble one after another. To start all processes with the first saves their loading time. */
    private static synchronized ServerHost hostOfMember(String name, Properties properties) throws IOException {
        long members = properties.stringPropertyNames().stream().filter(key -> key.startsWith("server.")).count();
        if (SPARE_HOSTS.isEmpty()) for (int i = 0; i < members; i++) SPARE_HOSTS.add(new ServerHost(name + "-" + i));
        return SPARE_HOSTS.remove();
    }

    /** Tests configure ZooKeeper by system properties of this virtual machine; a server gets them as lines of its zoo.cfg. */
    private static void addSystemProperties(Properties properties) {
        for (String name : System.getProperties().stringPropertyNames()) {
            boolean isForServer = name.startsWith("znode.")
                    || name.equals("readonlymode.enabled")
                    || name.equals("jute.maxbuffer")
                    || name.startsWith("zookeeper.") && !name.matches("zookeeper\\.(jmx|junit|serverCnxnFactory|4lw|admin).*");
            if (isForServer) properties.putIfAbsent(name, System.getProperty(name));
        }
        if (QuorumPeerConfig.isReconfigEnabled()) properties.putIfAbsent("reconfigEnabled", "true");
        properties.put("admin.enableServer", "false");
        properties.put("4lw.commands.whitelist", "*");
    }

    /** Ends a member of an ensemble as SIGKILL does; a server that stands alone is stopped. */
    public void kill() throws Exception {
        if (isMember) host.kill();
        else host.stop(file);
    }

    public void stop() throws Exception {
        try {
            if (host.isAlive()) host.stop(file);
        } finally {
            if (isMember) host.kill();
        }
    }
}
