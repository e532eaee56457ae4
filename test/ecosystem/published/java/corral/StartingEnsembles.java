package corral;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lets the start of an ensemble's last member wait until all members serve, because tests disturb the ensemble at once.
 *
 * Some kill the leader. A Corral member that has never synchronized does not vote then, because it cannot be told from one that has lost
 * its disk. Others change the ensemble, and both Corral and ZooKeeper answer NewConfigNoQuorum while a member that the new quorum needs is
 * still synchronizing.
 */
final class StartingEnsembles {
    /** After this time, the test goes on and reports the fault itself. */
    private static final int WAIT_MS_MAX = 10_000;
    /** Maps the addresses of an ensemble's members to the client ports of those that have been started. */
    private static final Map<Set<String>, Set<Integer>> PORTS = new HashMap<>();

    private StartingEnsembles() {}

    static synchronized void started(Properties properties, int clientPort) throws InterruptedException {
        Set<String> members = properties.stringPropertyNames().stream()
                .filter(key -> key.startsWith("server."))
                .map(properties::getProperty)
                .collect(Collectors.toSet());
        Set<Integer> ports = PORTS.computeIfAbsent(members, key -> new HashSet<>());
        ports.add(clientPort);
        if (ports.size() < members.size()) return;
        PORTS.remove(members);
        long deadlineNs = System.nanoTime() + WAIT_MS_MAX * 1_000_000L;
        while (!ports.stream().allMatch(StartingEnsembles::isServing) && System.nanoTime() < deadlineNs) Thread.sleep(20);
    }

    private static boolean isServing(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(WAIT_MS_MAX);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("Mode: ");
        } catch (IOException e) {
            return false;
        }
    }
}
