import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** What `test/bench/lock-bench.ts` does, with Curator: `<address> <seconds> <waiters>`. Prints the same JSON. */
final class LockBench {
    private static final String PATH = "/bench/curator";
    private static final String ELECTION_PATH = "/bench/curator-election";
    private static final int CLIENT_COUNT = 10;

    private LockBench() {}

    public static void main(String[] arguments) throws Exception {
        String address = arguments[0];
        double seconds = Double.parseDouble(arguments[1]);
        InterProcessMutex mutex = new InterProcessMutex(connect(address), PATH);
        cycles(mutex, seconds);
        double[] cyclesMs = cycles(mutex, seconds);
        double[] handoversMs = handovers(address, mutex, Integer.parseInt(arguments[2]));
        System.out.printf(
                "{\"cyclesPerSecond\":%.1f,\"cycleP99Ms\":%.3f,\"handoverMs\":%.3f,\"electionMs\":%.3f}%n",
                cyclesMs.length / seconds,
                percentile(cyclesMs, 99),
                percentile(handoversMs, 50),
                percentile(elections(address), 50));
        System.exit(0);
    }

    private static CuratorFramework connect(String address) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(address, 10_000, 10_000, new RetryNTimes(50, 100));
        client.start();
        return client;
    }

    private static double[] cycles(InterProcessMutex mutex, double seconds) throws Exception {
        List<Double> durationsMs = new ArrayList<>();
        long untilNs = System.nanoTime() + (long) (seconds * 1e9);
        for (long startNs = System.nanoTime(); startNs < untilNs; startNs = System.nanoTime()) {
            mutex.acquire();
            mutex.release();
            durationsMs.add((System.nanoTime() - startNs) / 1e6);
        }
        return durationsMs.stream().mapToDouble(Double::doubleValue).toArray();
    }

    private static double[] handovers(String address, InterProcessMutex held, int waiterCount) throws Exception {
        held.acquire();
        long[] releasedNs = new long[1];
        double[] durationsMs = new double[waiterCount];
        int[] turns = new int[1];
        CountDownLatch done = new CountDownLatch(waiterCount);
        List<CuratorFramework> clients = new ArrayList<>();
        for (int count = 0; count < CLIENT_COUNT; count += 1) clients.add(connect(address));
        for (int count = 0; count < waiterCount; count += 1) {
            InterProcessMutex mutex = new InterProcessMutex(clients.get(count % CLIENT_COUNT), PATH);
            new Thread(() -> {
                try {
                    mutex.acquire();
                    durationsMs[turns[0]++] = (System.nanoTime() - releasedNs[0]) / 1e6;
                    releasedNs[0] = System.nanoTime();
                    mutex.release();
                    done.countDown();
                } catch (Exception error) {
                    throw new IllegalStateException(error);
                }
            }).start();
        }
        while (held.getParticipantNodes().size() <= waiterCount) Thread.sleep(20);
        releasedNs[0] = System.nanoTime();
        held.release();
        done.await();
        return durationsMs;
    }

    /** How long after one leader resigned the next one knows. */
    private static double[] elections(String address) throws Exception {
        long[] resignedNs = new long[1];
        double[] durationsMs = new double[CLIENT_COUNT];
        int[] turns = new int[1];
        CountDownLatch ready = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(CLIENT_COUNT);
        List<LeaderLatch> latches = new ArrayList<>();
        for (int count = 0; count < CLIENT_COUNT; count += 1) {
            LeaderLatch latch = new LeaderLatch(connect(address), ELECTION_PATH);
            latch.addListener(new LeaderLatchListener() {
                @Override
                public void isLeader() {
                    long nowNs = System.nanoTime();
                    new Thread(() -> resign(nowNs)).start();
                }

                @Override
                public void notLeader() {}

                private void resign(long nowNs) {
                    try {
                        ready.await();
                        if (turns[0] > 0) durationsMs[turns[0]] = (nowNs - resignedNs[0]) / 1e6;
                        turns[0] += 1;
                        resignedNs[0] = System.nanoTime();
                        latch.close();
                        done.countDown();
                    } catch (Exception error) {
                        throw new IllegalStateException(error);
                    }
                }
            });
            latches.add(latch);
            latch.start();
        }
        while (latches.get(0).getParticipants().size() < CLIENT_COUNT) Thread.sleep(20);
        ready.countDown();
        done.await();
        // The first leader followed none.
        return Arrays.copyOfRange(durationsMs, 1, CLIENT_COUNT);
    }

    private static double percentile(double[] values, int percent) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[Math.max(0, (int) Math.ceil(percent / 100.0 * sorted.length) - 1)];
    }
}
