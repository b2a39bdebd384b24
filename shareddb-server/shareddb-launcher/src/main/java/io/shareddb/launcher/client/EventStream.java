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
 * Reads server-sent events from any node, and reconnects to the next node if the stream closes or times out. Not
 * thread-safe.
 *
 * @see <a href="https://html.spec.whatwg.org/multipage/server-sent-events.html">server-sent events</a>
 */
public final class EventStream {
    /** The idle time after which a stream is closed. A healthy node sends data every second. */
    private static final Duration SILENCE = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ManagementClient client;
    private final ApiRequest source;
    private String lastId;

    /**
     * Creates a stream of {@code GET /v1/events}. The stream does not connect until {@link #follow} is called.
     *
     * @param lastId the ID of the last event received, or an empty string for new events only
     */
    public EventStream(ManagementClient client, String lastId) {
        this(client, ApiRequest.get("/v1/events"), lastId);
    }

    /**
     * Creates a stream of the events that {@code source} returns.
     *
     * @param lastId the ID of the last event received, or an empty string for none
     */
    public EventStream(ManagementClient client, ApiRequest source, String lastId) {
        this.client = client;
        this.source = source;
        this.lastId = lastId;
    }

    /** Receives the events on the thread that calls {@link EventStream#follow}. */
    public interface Listener {
        /**
         * Handles one event.
         *
         * @param name the event type: {@code event}, {@code operation} or {@code status}
         * @return whether to continue reading
         */
        boolean event(String name, JsonNode data);

        /** Called when the connection is lost, before the stream reconnects. */
        void interrupted(String reason);
    }

    /**
     * Passes events to {@code listener}, and blocks until the listener returns false.
     *
     * @throws UnreachableException if no node responds to the first request
     * @throws ApiException if the first request fails, or a node permanently rejects a later one
     */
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

    /**
     * Returns whether a retry is pointless. A node that is busy, or lags behind the previous node, may serve the stream
     * later.
     */
    private static boolean isFinal(ApiException answer) {
        return answer.status() < 500 && answer.status() != 409 && answer.status() != 429;
    }

    private ApiRequest request() {
        ApiRequest request = source.accepting("text/event-stream");
        return lastId.isEmpty() ? request : request.header("Last-Event-ID", lastId);
    }

    /**
     * Reads events from one response.
     *
     * @return true if the stream ended, false if the listener asked to stop
     */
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
                    // Advance only after a complete event, because the stream may break in the middle of one.
                    lastId = id;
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

    /** Closes a stream after the read timeout, because a failed machine does not close its connections. Thread-safe. */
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
                            // The stream is closed anyway, and the reader will notice.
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
