package corral;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A process of {@code servers.ts}, which runs Corral servers. Its output goes to a log file. */
final class ServerHost {
    private static final Set<Process> ALL = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ALL.forEach(Process::destroyForcibly)));
    }

    private final Process process;
    private final File log;
    /** By verb and configuration file: what the process is to report next. A start reports the client port. */
    private final Map<String, CompletableFuture<Integer>> awaited = new ConcurrentHashMap<>();

    ServerHost(String name) throws IOException {
        log = new File(System.getProperty("corral.logs"), name + ".log");
        process = new ProcessBuilder("node", System.getProperty("corral.servers")).redirectErrorStream(true).start();
        ALL.add(process);
        Thread reader = new Thread(this::read, name);
        reader.setDaemon(true);
        reader.start();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Starts a server and returns its client port. */
    int start(String file) throws Exception {
        return ask("start", "started", file).get(60, TimeUnit.SECONDS);
    }

    void stop(String file) throws Exception {
        ask("stop", "stopped", file).get(15, TimeUnit.SECONDS);
    }

    /** Ends the process without a word, and all of its servers. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private CompletableFuture<Integer> ask(String verb, String answer, String file) throws IOException {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        awaited.put(answer + " " + file, done);
        synchronized (process) {
            process.getOutputStream().write((verb + " " + file + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        }
        return done;
    }

    private void read() {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
                PrintWriter out = new PrintWriter(log, StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                out.println(line);
                out.flush();
                String[] words = line.split(" ");
                if (words.length < 2) continue;
                if (words[0].equals("failed")) fail(words[1]);
                CompletableFuture<Integer> done = awaited.remove(words[0] + " " + words[1]);
                if (done != null) done.complete(words.length > 2 ? Integer.parseInt(words[2]) : 0);
            }
        } catch (IOException e) {
            // The process has ended.
        }
        awaited.values().forEach(done -> done.completeExceptionally(new IOException("the server process has ended, see " + log)));
    }

    private void fail(String file) {
        for (String answer : new String[] {"started ", "stopped "}) {
            CompletableFuture<Integer> done = awaited.remove(answer + file);
            if (done != null) done.completeExceptionally(new IOException("see " + log));
        }
    }
}
