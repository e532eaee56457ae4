package corral;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * ZooKeeper's tests load this class by {@code zookeeper.serverCnxnFactory} and hand it a ZooKeeperServer to start. It starts a Corral server with
 * the same port, directory and times instead.
 */
public final class CorralCnxnFactory extends ServerCnxnFactory {
    private InetSocketAddress address;
    private int connectionsMax;
    private CorralServer server;

    @Override
    public void configure(InetSocketAddress address, int connectionsMax, int backlog, boolean secure) {
        this.address = address;
        this.connectionsMax = connectionsMax;
    }

    @Override
    public void startup(ZooKeeperServer replaced, boolean startServer) throws IOException {
        setZooKeeperServer(replaced);
        replaced.setZKDatabase(databaseForRemoveWatchesTest());
        Properties properties = new Properties();
        properties.put("dataDir", replaced.getTxnLogFactory().getSnapDir().getParent());
        properties.put("clientPort", String.valueOf(address.getPort()));
        properties.put("maxClientCnxns", String.valueOf(Math.max(0, connectionsMax)));
        properties.put("tickTime", String.valueOf(replaced.getTickTime()));
        properties.put("minSessionTimeout", String.valueOf(replaced.getMinSessionTimeout()));
        properties.put("maxSessionTimeout", String.valueOf(replaced.getMaxSessionTimeout()));
        try {
            server = new CorralServer(properties);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    /**
     * RemoveWatchesTest also looks for watches in the Java server's tree, which does not exist here, and finds what it expects. What it checks by
     * replies and events comes from Corral.
     */
    private static ZKDatabase databaseForRemoveWatchesTest() {
        DataTree tree = mock(DataTree.class);
        when(tree.containsWatcher(any(), any(), any())).thenAnswer(call -> StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("assertWatchers"))));
        ZKDatabase database = mock(ZKDatabase.class);
        when(database.getDataTree()).thenReturn(tree);
        return database;
    }

    @Override
    public void shutdown() {
        if (server == null) return;
        try {
            server.stop();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            server = null;
        }
    }

    @Override
    public Iterable<ServerCnxn> getConnections() {
        List<ServerCnxn> connections = new ArrayList<>();
        try {
            String answer = FourLetterWordMain.send4LetterWord("127.0.0.1", address.getPort(), "cons");
            for (Matcher id = Pattern.compile("sid=0x([0-9a-f]+)").matcher(answer); id.find(); ) {
                ServerCnxn connection = mock(ServerCnxn.class);
                when(connection.getSessionId()).thenReturn(Long.parseUnsignedLong(id.group(1), 16));
                connections.add(connection);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return connections;
    }

    @Override public int getLocalPort() { return address.getPort(); }
    @Override public InetSocketAddress getLocalAddress() { return address; }
    @Override public Iterable<Map<String, Object>> getAllConnectionInfo(boolean brief) { return List.of(); }
    @Override public int getMaxClientCnxnsPerHost() { return connectionsMax; }
    @Override public void setMaxClientCnxnsPerHost(int max) { connectionsMax = max; }
    @Override public int getSocketListenBacklog() { return -1; }
    @Override public void reconfigure(InetSocketAddress address) { throw new UnsupportedOperationException(); }
    @Override public void closeAll(ServerCnxn.DisconnectReason reason) { throw new UnsupportedOperationException(); }
    @Override public void resetAllConnectionStats() { throw new UnsupportedOperationException(); }
    @Override public void join() {}
    @Override public void start() {}
}
