/*
 * Measures the lower bound of the commit latency for one connection: the system calls that each design needs, in the
 * same processes and threads, without any other work.
 *
 *     cc -O2 -pthread -o target/floor bench/floor.c && target/floor [DIRECTORY]
 *
 * plain     client -> engine, which syncs its redo log and then its binlog
 * semisync  client -> proxy -> the same engine -> two dump threads -> two replicas, which write without a sync;
 *           the first acknowledgement returns through the engine's receiver thread
 * leader    client -> proxy -> engine, which writes without a sync -> dump thread -> log, which syncs in parallel with
 *           two followers; the log acknowledges after its own sync and the first follower's
 * follower  the same behind a second proxy
 *
 * The program omits SQL, TLS, and the replicas' work to apply a transaction. Redo logs and Raft logs overwrite
 * allocated blocks. Binlogs and relay logs grow, as they do in the engine, so a sync also writes their new size.
 * All files are in DIRECTORY (default: the current one), and have no name.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { ROUNDS = 10, COMMITS_PER_ROUND = 200, COMMITS = ROUNDS * COMMITS_PER_ROUND, MAX_REPLICAS = 2 };

/* Requests, log entries and acknowledgements all have about the size of one sysbench insert in the binlog. */
struct message {
    long sequence;
    char payload[392];
};

enum transport { TCP, UNIX };

/* The connections to the servers behind a server. */
struct peers {
    int count;
    int sockets[MAX_REPLICAS];
};

static const char *directory = ".";

static long check(long result, const char *action) {
    if (result < 0) {
        err(1, "%s", action);
    }
    return result;
}

/* Files */

static int growing_file(void) {
    return check(open(directory, O_TMPFILE | O_RDWR, 0600), directory);
}

static void store(int file, const struct message *message) {
    check(pwrite(file, message, sizeof *message, message->sequence * sizeof *message), "write");
}

static void sync_file(int file) {
    check(fdatasync(file), "sync");
}

static int allocated_file(void) {
    int file = growing_file();
    for (struct message empty = {0}; empty.sequence < COMMITS; empty.sequence++) {
        store(file, &empty);
    }
    sync_file(file);
    return file;
}

/* Connections */

static void transmit(int socket, const struct message *message) {
    check(send(socket, message, sizeof *message, 0), "send");
}

static struct message receive(int socket) {
    struct message message;
    if (recv(socket, &message, sizeof message, MSG_WAITALL) != sizeof message) {
        exit(1); /* the other process has exited */
    }
    return message;
}

/* Returns when one peer has acknowledged the sequence number. Discards late acknowledgements of earlier ones. */
static void await_acknowledgement(const struct peers *peers, long sequence) {
    struct pollfd inputs[MAX_REPLICAS];
    for (int i = 0; i < peers->count; i++) {
        inputs[i] = (struct pollfd) {.fd = peers->sockets[i], .events = POLLIN};
    }
    for (;;) {
        check(poll(inputs, peers->count, -1), "poll");
        for (int i = 0; i < peers->count; i++) {
            if (inputs[i].revents != 0 && receive(inputs[i].fd).sequence == sequence) {
                return;
            }
        }
    }
}

static void tcp_pair(int ends[2]) {
    struct sockaddr_in loopback = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct sockaddr *address = (struct sockaddr *) &loopback;
    socklen_t length = sizeof loopback;
    int listener = check(socket(AF_INET, SOCK_STREAM, 0), "socket");
    check(bind(listener, address, length), "bind");
    check(listen(listener, 1), "listen");
    check(getsockname(listener, address, &length), "getsockname");
    ends[0] = check(socket(AF_INET, SOCK_STREAM, 0), "socket");
    check(connect(ends[0], address, length), "connect");
    ends[1] = check(accept(listener, NULL, NULL), "accept");
    close(listener);
    for (int i = 0; i < 2; i++) {
        check(setsockopt(ends[i], IPPROTO_TCP, TCP_NODELAY, &(int) {1}, sizeof(int)), "TCP_NODELAY");
    }
}

/* Runs a server in its own process, which ends with this one. Returns the connection to the server. */
static int start(void (*server)(int client, struct peers peers), enum transport transport, struct peers peers) {
    int ends[2];
    if (transport == TCP) {
        tcp_pair(ends);
    } else {
        check(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), "socketpair");
    }
    if (check(fork(), "fork") == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        server(ends[1], peers);
    }
    close(ends[1]);
    return ends[0];
}

static struct peers none(void) {
    return (struct peers) {0};
}

static struct peers one(int socket) {
    return (struct peers) {1, {socket}};
}

static struct peers two(void (*server)(int client, struct peers peers)) {
    return (struct peers) {2, {start(server, TCP, none()), start(server, TCP, none())}};
}

/* Servers */

static void proxy(int client, struct peers backend) {
    for (;;) {
        struct message request = receive(client);
        transmit(backend.sockets[0], &request);
        struct message response = receive(backend.sockets[0]);
        transmit(client, &response);
    }
}

static void semisync_replica(int source, struct peers unused) {
    (void) unused;
    for (int relay_log = growing_file();;) {
        struct message entry = receive(source);
        store(relay_log, &entry);
        transmit(source, &entry);
    }
}

/* The leader's log if it has followers, and otherwise a follower's log. */
static void raft_log(int source, struct peers followers) {
    for (int log = allocated_file();;) {
        struct message entry = receive(source);
        for (int i = 0; i < followers.count; i++) {
            transmit(followers.sockets[i], &entry);
        }
        store(log, &entry);
        sync_file(log);
        if (followers.count > 0) {
            await_acknowledgement(&followers, entry.sequence);
        }
        transmit(source, &entry);
    }
}

/* The state that the threads of an engine's process share. */
static struct {
    int binlog;
    struct peers replicas;
    sem_t written[MAX_REPLICAS], acknowledged;
} engine;

static void *dump_thread(void *argument) {
    long replica = (long) argument;
    for (long sequence = 0; sem_wait(&engine.written[replica]) == 0; sequence++) {
        struct message entry;
        check(pread(engine.binlog, &entry, sizeof entry, sequence * sizeof entry), "read");
        transmit(engine.replicas.sockets[replica], &entry);
    }
    return NULL;
}

static void *receiver_thread(void *unused) {
    for (long sequence = 0; sequence < COMMITS; sequence++) {
        await_acknowledgement(&engine.replicas, sequence);
        sem_post(&engine.acknowledged);
    }
    return unused;
}

static void start_thread(void *(*function)(void *), long argument) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, function, (void *) argument) != 0) {
        errx(1, "cannot start a thread");
    }
}

static void run_engine(int client, struct peers replicas, bool durable) {
    int redo_log = allocated_file();
    engine.binlog = growing_file();
    engine.replicas = replicas;
    sem_init(&engine.acknowledged, 0, 0);
    for (int i = 0; i < replicas.count; i++) {
        sem_init(&engine.written[i], 0, 0);
        start_thread(dump_thread, i);
    }
    if (replicas.count > 0) {
        start_thread(receiver_thread, 0);
    }
    for (int files[] = {redo_log, engine.binlog};;) {
        struct message transaction = receive(client);
        for (int i = 0; i < 2; i++) {
            store(files[i], &transaction);
            if (durable) {
                sync_file(files[i]);
            }
        }
        for (int i = 0; i < replicas.count; i++) {
            sem_post(&engine.written[i]);
        }
        if (replicas.count > 0) {
            sem_wait(&engine.acknowledged);
        }
        transmit(client, &transaction);
    }
}

static void durable_engine(int client, struct peers replicas) {
    run_engine(client, replicas, true);
}

static void unsynced_engine(int client, struct peers replicas) {
    run_engine(client, replicas, false);
}

/* The client */

static int start_semisync(void) {
    return start(proxy, TCP, one(start(durable_engine, TCP, two(semisync_replica))));
}

static int start_leader(void) {
    int log = start(raft_log, UNIX, two(raft_log));
    return start(proxy, TCP, one(start(unsynced_engine, UNIX, one(log))));
}

static double now_micros(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1e6 + now.tv_nsec / 1e3;
}

static int ascending(const void *left, const void *right) {
    double difference = *(const double *) left - *(const double *) right;
    return (difference > 0) - (difference < 0);
}

int main(int count, char **arguments) {
    if (count > 1) {
        directory = arguments[1];
    }
    close(growing_file()); /* reports an unusable directory once, before the servers start */
    struct design {
        const char *name;
        int socket;
        double micros[COMMITS];
    } designs[] = {
            {.name = "plain", .socket = start(durable_engine, TCP, none())},
            {.name = "semisync", .socket = start_semisync()},
            {.name = "leader", .socket = start_leader()},
            {.name = "follower", .socket = start(proxy, TCP, one(start_leader()))},
    };
    struct design *end = designs + sizeof designs / sizeof *designs;

    for (int round = 0; round < ROUNDS; round++) { /* short rounds expose all designs to the same noise */
        for (struct design *design = designs; design < end; design++) {
            for (int i = 0; i < COMMITS_PER_ROUND; i++) {
                struct message request = {.sequence = round * COMMITS_PER_ROUND + i};
                double began = now_micros();
                transmit(design->socket, &request);
                receive(design->socket);
                design->micros[request.sequence] = now_micros() - began;
            }
        }
    }

    printf("| Design | Median, µs | 90th percentile, µs |\n|---|--:|--:|\n");
    for (struct design *design = designs; design < end; design++) {
        qsort(design->micros, COMMITS, sizeof(double), ascending);
        printf("| %s | %.0f | %.0f |\n", design->name, design->micros[COMMITS / 2], design->micros[COMMITS * 9 / 10]);
    }
}
