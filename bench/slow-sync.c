/*
 * Delays every sync of a process, as a network disk does. disk.py compiles this library and loads it with LD_PRELOAD.
 *
 * DELAY_FILE names a file that holds the delay in microseconds, as one native int. Each process maps that file, so a
 * change takes effect in all processes at once. The path is compiled in, because the operator removes unknown variables
 * from the environment of its engine. While the delay is negative, no sync returns.
 *
 * A write to a file that is open with O_DSYNC or O_SYNC counts as a sync. O_DIRECT alone and sync_file_range do not
 * make data durable, so they have no delay.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static const volatile int *microseconds;

__attribute__((constructor)) static void map_delay_file(void) {
    int fd = open(DELAY_FILE, O_RDONLY);
    void *mapping = fd < 0 ? MAP_FAILED : mmap(NULL, sizeof *microseconds, PROT_READ, MAP_SHARED, fd, 0);
    if (mapping == MAP_FAILED) {
        perror(DELAY_FILE);
        abort();
    }
    close(fd);
    microseconds = mapping;
}

static int is_synchronous(int fd) {
    int flags = fcntl(fd, F_GETFL);
    return flags >= 0 && flags & O_DSYNC; /* O_SYNC includes this bit. */
}

static void sleep_for(int duration) {
    struct timespec left = {duration / 1000000, duration % 1000000 * 1000L};
    while (clock_nanosleep(CLOCK_MONOTONIC, 0, &left, &left) == EINTR) {
    }
}

static void delay(void) {
    int duration;
    while ((duration = *microseconds) < 0) {
        sleep_for(10000);
    }
    sleep_for(duration);
}

/* Defines a function that waits if the call is a sync, and then calls the C library's function of the same name. */
#define WRAP(type, name, parameters, arguments, is_sync) \
    type name parameters { \
        static type (*real) parameters; \
        if (!real) real = dlsym(RTLD_NEXT, #name); \
        if (microseconds && *microseconds && (is_sync)) delay(); \
        return real arguments; \
    }

WRAP(int, fsync, (int fd), (fd), 1)
WRAP(int, fdatasync, (int fd), (fd), 1)
WRAP(int, syncfs, (int fd), (fd), 1)
WRAP(int, msync, (void *start, size_t size, int flags), (start, size, flags), flags & MS_SYNC)

WRAP(ssize_t, write, (int fd, const void *data, size_t size), (fd, data, size), is_synchronous(fd))
WRAP(ssize_t, writev, (int fd, const struct iovec *parts, int count), (fd, parts, count), is_synchronous(fd))

#define WRAP_POSITIONED_WRITES(suffix, offset) \
    WRAP(ssize_t, pwrite##suffix, (int fd, const void *data, size_t size, offset at), \
         (fd, data, size, at), is_synchronous(fd)) \
    WRAP(ssize_t, pwritev##suffix, (int fd, const struct iovec *parts, int count, offset at), \
         (fd, parts, count, at), is_synchronous(fd))

WRAP_POSITIONED_WRITES(, off_t)
WRAP_POSITIONED_WRITES(64, off64_t)

WRAP(ssize_t, pwritev2, (int fd, const struct iovec *parts, int count, off_t at, int flags),
     (fd, parts, count, at, flags), flags & (RWF_DSYNC | RWF_SYNC) || is_synchronous(fd))
WRAP(ssize_t, pwritev64v2, (int fd, const struct iovec *parts, int count, off64_t at, int flags),
     (fd, parts, count, at, flags), flags & (RWF_DSYNC | RWF_SYNC) || is_synchronous(fd))
