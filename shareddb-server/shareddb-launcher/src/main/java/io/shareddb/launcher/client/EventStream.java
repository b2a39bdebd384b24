package io.shareddb.launcher.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpTimeoutException;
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
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final ManagementClient client;
    private final ApiRequest baseRequest;
    private String lastEventId;

    /**
     * Creates a stream of the events that {@code baseRequest} returns. It does not connect before {@link #follow}.
     *
     * @param lastEventId the ID of the last event received, or an empty string if there is none
     */
    public EventStream(ManagementClient client, ApiRequest baseRequest, String lastEventId) {
        this.client = client;
        this.baseRequest = baseRequest;
        this.lastEventId = lastEventId;
    }

    /** Receives the events on the thread that calls {@link EventStream#follow}. */
    public interface Listener {
        /**
         * Handles one event.
         *
         * @param name the event type: {@code event}, {@code operation} or {@code status}
         * @return whether to continue reading
         */
        boolean onEvent(String name, JsonNode data);

        /** Called when the connection is lost, before the stream reconnects. */
        void onInterrupted(String reason);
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
            } catch (HttpTimeoutException e) {
                reason = "the stream timed out";
            } catch (JsonProcessingException e) {
                reason = "the node sent an event that is not valid JSON";
            } catch (IOException e) {
                reason = "the connection to the node was lost";
            } catch (UnreachableException | ApiException e) {
                if (!connected || (e instanceof ApiException error && isPermanent(error))) {
                    throw e;
                }
                reason = String.valueOf(e.getMessage());
            }
            listener.onInterrupted(reason);
            client.preferNextNode();
            TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL.toMillis());
        }
    }

    /**
     * Returns whether a retry is pointless. A node that is busy, or lags behind the previous node, may serve the stream
     * later.
     */
    private static boolean isPermanent(ApiException error) {
        return error.status() < 500 && error.status() != 409 && error.status() != 429;
    }

    private ApiRequest request() {
        ApiRequest request = baseRequest.accepting("text/event-stream");
        return lastEventId.isEmpty() ? request : request.withHeader("Last-Event-ID", lastEventId);
    }

    /**
     * Reads events from one response.
     *
     * @return true if the stream ended, false if the listener asked to stop
     */
    private boolean read(InputStream body, Listener listener) throws IOException {
        ReadTimeoutGuard guard = new ReadTimeoutGuard(body);
        try (guard;
                BufferedReader lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            String name = "message";
            String id = lastEventId;
            StringBuilder data = new StringBuilder();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                guard.reset();
                if (line.isEmpty()) {
                    if (data.length() > 0 && !listener.onEvent(name, ManagementClient.JSON.readTree(data.toString()))) {
                        return false;
                    }
                    name = "message";
                    data.setLength(0);
                    // Advance only after a complete event, because the stream may break in the middle of one.
                    lastEventId = id;
                } else if (line.startsWith("data:")) {
                    data.append(fieldValue(line)).append('\n');
                } else if (line.startsWith("event:")) {
                    name = fieldValue(line);
                } else if (line.startsWith("id:")) {
                    id = fieldValue(line);
                }
            }
            return true;
        } catch (IOException e) {
            throw guard.hasExpired() ? new HttpTimeoutException("the node sent no data") : e;
        }
    }

    private static String fieldValue(String line) {
        String value = line.substring(line.indexOf(':') + 1);
        return value.startsWith(" ") ? value.substring(1) : value;
    }

    /** Closes a stream after the read timeout, because a failed machine does not close its connections. Thread-safe. */
    private static final class ReadTimeoutGuard implements AutoCloseable {
        private final Timer timer = new Timer("event-stream-timeout", true);
        private volatile long lastReadNanos = System.nanoTime();

        ReadTimeoutGuard(InputStream stream) {
            TimerTask timeoutCheck = new TimerTask() {
                @Override
                public void run() {
                    if (hasExpired()) {
                        try {
                            stream.close();
                        } catch (IOException e) {
                            // The stream is closed anyway, and the reader will notice.
                        }
                    }
                }
            };
            timer.schedule(timeoutCheck, RETRY_INTERVAL.toMillis(), RETRY_INTERVAL.toMillis());
        }

        boolean hasExpired() {
            return System.nanoTime() - lastReadNanos > READ_TIMEOUT.toNanos();
        }

        void reset() {
            lastReadNanos = System.nanoTime();
        }

        @Override
        public void close() {
            timer.cancel();
        }
    }
}
