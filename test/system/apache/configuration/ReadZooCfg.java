import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * Prints what Apache ZooKeeper understands of each zoo.cfg that is named: one line of JSON a file. System properties that the file sets are
 * read back, because most of its keys end there.
 */
public class ReadZooCfg {
    public static void main(String[] files) throws Exception {
        Properties before = (Properties) System.getProperties().clone();
        for (String file : files) {
            System.setProperties((Properties) before.clone());
            QuorumPeerConfig.setStandaloneEnabled(true);
            QuorumPeerConfig.setReconfigEnabled(false);
            Map<String, String> found = new TreeMap<>();
            try {
                QuorumPeerConfig config = new QuorumPeerConfig();
                config.parse(file);
                describe(config, found);
            } catch (Exception error) {
                Throwable cause = error.getCause() == null ? error : error.getCause();
                found.clear();
                found.put("refused", String.valueOf(cause.getMessage()));
            }
            System.out.println(json(found));
        }
    }

    private static void describe(QuorumPeerConfig config, Map<String, String> found) {
        found.put("dataDir", config.getDataDir().getPath());
        found.put("dataLogDir", config.getDataLogDir().getPath());
        found.put("tickTime", String.valueOf(config.getTickTime()));
        found.put("maxClientCnxns", String.valueOf(config.getMaxClientCnxns()));
        found.put("minSessionTimeout", String.valueOf(config.getMinSessionTimeout() == -1 ? config.getTickTime() * 2 : config.getMinSessionTimeout()));
        found.put("maxSessionTimeout", String.valueOf(config.getMaxSessionTimeout() == -1 ? config.getTickTime() * 20 : config.getMaxSessionTimeout()));
        if (config.getClientPortAddress() != null) {
            found.put("client", config.getClientPortAddress().getHostString() + ":" + config.getClientPortAddress().getPort());
        }
        found.put("distributed", String.valueOf(config.isDistributed()));
        if (config.isDistributed()) {
            found.put("initLimit", String.valueOf(config.getInitLimit()));
            found.put("syncLimit", String.valueOf(config.getSyncLimit()));
            found.put("serverId", String.valueOf(config.getServerId()));
            found.put("listenOnAll", String.valueOf(config.getQuorumListenOnAllIPs()));
            for (QuorumPeer.QuorumServer server : new TreeMap<>(config.getServers()).values()) {
                found.put("server." + server.id, server.addr.getAllAddresses().iterator().next().getHostString() + ":"
                    + server.addr.getAllPorts().iterator().next() + ":"
                    + server.electionAddr.getAllPorts().iterator().next() + ":" + server.type.toString().toLowerCase());
            }
        }
        found.put("admin", System.getProperty("zookeeper.admin.enableServer", "true").equals("true")
            ? System.getProperty("zookeeper.admin.serverAddress", "0.0.0.0") + ":" + Integer.getInteger("zookeeper.admin.serverPort", 8080)
            : "off");
        found.put("skipACL", System.getProperty("zookeeper.skipACL", "no"));
    }

    private static String json(Map<String, String> found) {
        StringBuilder text = new StringBuilder("{");
        for (Map.Entry<String, String> entry : found.entrySet()) {
            if (text.length() > 1) text.append(',');
            text.append(quoted(entry.getKey())).append(':').append(quoted(entry.getValue()));
        }
        return text.append('}').toString();
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("\\p{Cntrl}", " ") + '"';
    }
}
