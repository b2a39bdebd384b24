package io.shareddb.launcher.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;

/**
 * Server-sent events: from any node, and from the next one when that falls silent. One thread.
 *
 * @see <a href="https://html.spec.whatwg.org/multipage/server-sent-events.html">server-sent events</a>
 */
public final class EventStream {
    /** Nodes send something each second. */
    private static final Duration SILENCE = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ManagementClient client;
    private final ApiRequest source;
    private String lastId;

    /**
     * Of {@code GET /v1/events}. Connects when it is followed.
     *
     * @param lastId of the last event that is known; empty for what happens from now on
     */
    public EventStream(ManagementClient client, String lastId) {
        this(client, ApiRequest.get("/v1/events"), lastId);
    }

    /** The same of another {@code source}. */
    public EventStream(ManagementClient client, ApiRequest source, String lastId) {
        this.client = client;
        this.source = source;
        this.lastId = lastId;
    }

    /** Gets what happens. */
    public interface Listener {
        /**
         * Something happened.
         *
         * @param name {@code event}, {@code operation} or {@code status}
         * @return whether to continue
         */
        boolean event(String name, JsonNode data);

        /** The stream broke; it is opened again. */
        void interrupted(String reason);
    }

    /** Blocks until {@code listener} has enough. Fails only if no node answers at first, or one refuses. */
    public void follow(Listener listener) throws InterruptedException {
        boolean connected = false;
        while (true) {
            String reason = "the node closed the stream";
            try (InputStream body = client.stream(request())) {
                connected = true;
                if (!read(body, listener)) {
                    return;
                }
            } catch (IOException e) {
                reason = "the stream timed out";
            } catch (UnreachableException | ApiException e) {
                if (!connected || (e instanceof ApiException answer && isFinal(answer))) {
                    throw e;
                }
                reason = String.valueOf(e.getMessage());
            }
            listener.interrupted(reason);
            client.preferNextNode();
            TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
        }
    }

    /** A node that is behind the one before it, or busy, may serve the stream later. */
    private static boolean isFinal(ApiException answer) {
        return answer.status() < 500 && answer.status() != 409 && answer.status() != 429;
    }

    private ApiRequest request() {
        ApiRequest request = source.accepting("text/event-stream");
        return lastId.isEmpty() ? request : request.header("Last-Event-ID", lastId);
    }

    /** False if the listener has enough, true if the stream ended. */
    private boolean read(InputStream body, Listener listener) throws IOException {
        try (SilenceGuard guard = new SilenceGuard(body);
                BufferedReader lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            String name = "message";
            String id = lastId;
            StringBuilder data = new StringBuilder();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                guard.heard();
                if (line.isEmpty()) {
                    if (data.length() > 0 && !listener.event(name, ManagementClient.JSON.readTree(data.toString()))) {
                        return false;
                    }
                    name = "message";
                    data.setLength(0);
                    lastId = id; // not earlier: the stream may break within an event
                } else if (line.startsWith("data:")) {
                    data.append(value(line)).append('\n');
                } else if (line.startsWith("event:")) {
                    name = value(line);
                } else if (line.startsWith("id:")) {
                    id = value(line);
                }
            }
            return true;
        }
    }

    private static String value(String line) {
        String value = line.substring(line.indexOf(':') + 1);
        return value.startsWith(" ") ? value.substring(1) : value;
    }

    /** Closes a stream on which nothing arrives: a machine that is gone says nothing. Thread-safe. */
    private static final class SilenceGuard implements AutoCloseable {
        private final Timer timer = new Timer("silence", true);
        private volatile long heardNanos = System.nanoTime();

        SilenceGuard(InputStream stream) {
            TimerTask look = new TimerTask() {
                @Override
                public void run() {
                    if (System.nanoTime() - heardNanos > SILENCE.toNanos()) {
                        try {
                            stream.close();
                        } catch (IOException e) {
                            // it is closed all the same, and who reads it hears of it
                        }
                    }
                }
            };
            timer.schedule(look, PAUSE.toMillis(), PAUSE.toMillis());
        }

        void heard() {
            heardNanos = System.nanoTime();
        }

        @Override
        public void close() {
            timer.cancel();
        }
    }
}
