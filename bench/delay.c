/*
 * A TCP relay on loopback that simulates network latency. Unlike netem, it needs no privileges.
 *
 *     cc -O2 -pthread -o delay bench/delay.c && ./delay LISTEN_PORT TARGET_PORT
 *
 * Each line on standard input sets the round-trip time in microseconds, which starts at 0. The relay delays each
 * direction by half of that time, and does not delay TCP's own handshake. It exits when standard input ends.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { CHUNK_BYTES = 16384, MAX_CHUNKS = 256, NANOS_PER_SECOND = 1000000000 };

/* The result of one read. A length of zero or less marks the end of the stream. */
struct chunk {
    int64_t due_nanos;
    ssize_t length;
    char bytes[CHUNK_BYTES];
};

/* One direction of a connection. It owns both descriptors, and has its own thread. */
struct direction {
    int source, target;
    struct chunk queue[MAX_CHUNKS];
};

static _Atomic int64_t one_way_nanos;

static int64_t now_nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t) now.tv_sec * NANOS_PER_SECOND + now.tv_nsec;
}

/* Waits until the descriptor is readable or the time has passed. A negative descriptor is never readable. */
static bool await_input(int descriptor, int64_t nanos) {
    struct pollfd input = {.fd = descriptor, .events = POLLIN};
    struct timespec timeout = {nanos / NANOS_PER_SECOND, nanos % NANOS_PER_SECOND};
    return ppoll(&input, 1, &timeout, NULL) > 0;
}

static void *forward(void *argument) {
    struct direction *direction = argument;
    size_t sent = 0, received = 0;
    bool ended = false;
    for (;;) {
        if (sent == received) {
            sent = received = 0; /* reuses the memory that is already in the cache */
        } else {
            struct chunk *oldest = &direction->queue[sent % MAX_CHUNKS];
            int64_t remaining = oldest->due_nanos - now_nanos();
            if (remaining <= 0) {
                if (oldest->length <= 0
                        || send(direction->target, oldest->bytes, oldest->length, MSG_NOSIGNAL) != oldest->length) {
                    break;
                }
                sent++;
                continue;
            }
            bool may_read = !ended && received - sent < MAX_CHUNKS;
            if (!await_input(may_read ? direction->source : -1, remaining)) {
                continue;
            }
        }
        struct chunk *newest = &direction->queue[received++ % MAX_CHUNKS];
        newest->length = read(direction->source, newest->bytes, CHUNK_BYTES);
        newest->due_nanos = now_nanos() + one_way_nanos;
        ended = newest->length <= 0;
    }
    shutdown(direction->target, SHUT_WR);
    close(direction->source);
    close(direction->target);
    free(direction);
    return NULL;
}

static void *read_settings(void *unused) {
    for (long micros; scanf("%ld", &micros) == 1;) {
        one_way_nanos = micros * 1000 / 2;
    }
    exit(0);
    return unused;
}

static void start_thread(void *(*function)(void *), void *argument) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, function, argument) != 0) {
        errx(1, "cannot start a thread");
    }
    pthread_detach(thread);
}

static void start_direction(int source, int target) {
    struct direction *direction = malloc(sizeof *direction);
    if (direction == NULL || (direction->source = dup(source)) < 0 || (direction->target = dup(target)) < 0) {
        err(1, "cannot relay a connection");
    }
    setsockopt(target, IPPROTO_TCP, TCP_NODELAY, &(int) {1}, sizeof(int));
    start_thread(forward, direction);
}

static struct sockaddr_in loopback(const char *port) {
    return (struct sockaddr_in) {
            .sin_family = AF_INET, .sin_port = htons(atoi(port)), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

int main(int count, char **arguments) {
    if (count != 3) {
        errx(2, "usage: delay LISTEN_PORT TARGET_PORT");
    }
    struct sockaddr_in own_address = loopback(arguments[1]), target_address = loopback(arguments[2]);
    prctl(PR_SET_TIMERSLACK, 1); /* by default, a timer may fire 50 microseconds late */
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int) {1}, sizeof(int));
    if (bind(listener, (struct sockaddr *) &own_address, sizeof own_address) != 0 || listen(listener, SOMAXCONN) != 0) {
        err(1, "cannot listen on port %s", arguments[1]);
    }
    start_thread(read_settings, NULL);
    for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
        int server = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(server, (struct sockaddr *) &target_address, sizeof target_address) == 0) {
            start_direction(client, server);
            start_direction(server, client);
        }
        close(server);
    }
    err(1, "cannot accept a connection");
}
