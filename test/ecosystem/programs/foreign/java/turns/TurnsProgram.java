import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.retry.RetryNTimes;

/** Counts up a znode, a step for each time that a recipe of Curator's lets it; `<recipe> <path> <times>` on its input. The steps are not atomic. */
final class TurnsProgram {
    private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

    private final CuratorFramework client;

    private TurnsProgram(CuratorFramework client) {
        this.client = client;
    }

    public static void main(String[] arguments) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.newClient(arguments[0], 10_000, 10_000, new RetryNTimes(50, 100));
        client.start();
        TurnsProgram program = new TurnsProgram(client);
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            String[] words = order.split(" ");
            for (int turn = 0; turn < Integer.parseInt(words[2]); turn += 1) program.takeTurn(words[0], words[1]);
            OUT.println("done " + words[0]);
        }
        client.close();
        System.exit(0);
    }

    private void takeTurn(String recipe, String path) throws Exception {
        switch (recipe) {
            case "mutex":
                locked(new InterProcessMutex(client, path));
                break;
            case "write-lock":
                locked(new InterProcessReadWriteLock(client, path).writeLock());
                break;
            case "semaphore":
                InterProcessSemaphoreV2 semaphore = new InterProcessSemaphoreV2(client, path, 1);
                Lease lease = semaphore.acquire();
                countUp();
                semaphore.returnLease(lease);
                break;
            case "leader-latch":
                try (LeaderLatch latch = new LeaderLatch(client, path, "java")) {
                    latch.start();
                    latch.await();
                    countUp();
                }
                break;
            case "leader-selector":
                lead(path);
                break;
            case "atomic-long":
                if (!new DistributedAtomicLong(client, path, new RetryNTimes(1000, 1)).increment().succeeded()) throw new IllegalStateException(path);
                break;
            case "shared-count":
                try (SharedCount count = new SharedCount(client, path, 0)) {
                    count.start();
                    while (!count.trySetCount(count.getVersionedValue(), count.getCount() + 1)) Thread.sleep(1);
                }
                break;
            case "group":
                GroupMember member = new GroupMember(client, path, "java", bytes("1"));
                member.start();
                while (!Arrays.equals(member.getCurrentMembers().get("typescript"), bytes("2"))) Thread.sleep(5);
                member.close();
                break;
            case "barrier":
                new DistributedBarrier(client, path).waitOnBarrier();
                break;
            case "double-barrier":
                DistributedDoubleBarrier barrier = new DistributedDoubleBarrier(client, path, 2);
                barrier.enter();
                barrier.leave();
                break;
            default:
                throw new IllegalArgumentException(recipe);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void locked(InterProcessLock lock) throws Exception {
        lock.acquire();
        countUp();
        lock.release();
    }

    private void countUp() throws Exception {
        int count = Integer.parseInt(new String(client.getData().forPath("/count"), StandardCharsets.UTF_8));
        client.setData().forPath("/count", Integer.toString(count + 1).getBytes(StandardCharsets.UTF_8));
    }

    private void lead(String path) throws Exception {
        Object ended = new Object();
        boolean[] hasLed = new boolean[1];
        LeaderSelectorListenerAdapter leader = new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework unused) throws Exception {
                countUp();
                synchronized (ended) {
                    hasLed[0] = true;
                    ended.notifyAll();
                }
            }
        };
        try (LeaderSelector selector = new LeaderSelector(client, path, leader)) {
            selector.setId("java");
            selector.start();
            synchronized (ended) {
                while (!hasLed[0]) ended.wait();
            }
            // Closing earlier would interrupt it while it deletes its znode.
            while (selector.getParticipants().stream().anyMatch(participant -> participant.getId().equals("java"))) Thread.sleep(5);
        }
    }
}
