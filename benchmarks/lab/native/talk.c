// Usage: talk serve PORT
//        talk tcp|udp|connect ADDRESS PORT SECONDS SOCKETS NAMESPACE...
//
// Exchanges requests of 50 to 250 bytes for responses of 100 to 1,000, with one request in flight on each socket. The
// client spreads its sockets over the namespaces, which are paths. It prints the responses per second and the number
// of failures. With "connect", each request has a new connection from the last namespace, which the server closes.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { MAX_SOCKETS = 4096, MAX_EVENTS = 256, MAX_MESSAGE = 2048, RECEIVE_BUFFER = 4 << 20, CONNECTING = -1 };

static const double UNCOUNTED_SECONDS = 0.1, DATAGRAM_TIMEOUT = 0.2;

static union {
    struct {
        unsigned short response_length, closes;
    };
    char bytes[MAX_MESSAGE];
} message;

static struct client {
    int socket;
    int missing; // the bytes of the response that have not arrived, or CONNECTING
    double asked;
} clients[MAX_SOCKETS];

static struct sockaddr_in address = {.sin_family = AF_INET};
static struct epoll_event events[MAX_EVENTS];
static int epoll, type;
static bool reconnects;
static long failures;

static void check(bool succeeded, const char *call) {
    if (!succeeded) {
        perror(call);
        exit(1);
    }
}

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static void watch(int socket, int interest, int id) {
    check(epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &(struct epoll_event){interest, {.fd = id}}) == 0, "epoll_ctl");
}

static int bound_socket(int kind, int level, int option, int value) {
    int bound = socket(AF_INET, kind | SOCK_NONBLOCK, 0);
    check(setsockopt(bound, level, option, &value, sizeof value) == 0, "setsockopt");
    check(bind(bound, (struct sockaddr *)&address, sizeof address) == 0, "bind");
    check(kind != SOCK_STREAM || listen(bound, MAX_SOCKETS) == 0, "listen");
    watch(bound, EPOLLIN, bound);
    return bound;
}

static void answer_datagrams(int udp) {
    socklen_t length = sizeof address;
    while (recvfrom(udp, &message, sizeof message, 0, (struct sockaddr *)&address, &length) >= 4) {
        sendto(udp, &message, message.response_length % MAX_MESSAGE, 0, (struct sockaddr *)&address, length);
    }
}

static _Noreturn void serve(void) {
    int tcp = bound_socket(SOCK_STREAM, IPPROTO_TCP, TCP_NODELAY, 1);
    int udp = bound_socket(SOCK_DGRAM, SOL_SOCKET, SO_RCVBUFFORCE, RECEIVE_BUFFER);
    for (;;) {
        for (int i = 0, ready = epoll_wait(epoll, events, MAX_EVENTS, -1); i < ready; i++) {
            int socket = events[i].data.fd;
            if (socket == tcp) {
                while ((socket = accept4(tcp, NULL, NULL, SOCK_NONBLOCK)) >= 0) {
                    watch(socket, EPOLLIN, socket);
                }
            } else if (socket == udp) {
                answer_datagrams(udp);
            } else if (read(socket, &message, sizeof message) < 4
                       || send(socket, &message, message.response_length % MAX_MESSAGE, MSG_NOSIGNAL) < 0 || message.closes) {
                close(socket);
            }
        }
    }
}

static void ask(struct client *client) {
    message.response_length = 100 + rand() % 901;
    message.closes = reconnects;
    if (send(client->socket, &message, 50 + rand() % 201, MSG_NOSIGNAL) > 0) {
        client->missing = message.response_length;
    }
    client->asked = now();
}

static void open_socket(struct client *client) {
    *client = (struct client){socket(AF_INET, type | SOCK_NONBLOCK, 0), CONNECTING, now()};
    check(connect(client->socket, (struct sockaddr *)&address, sizeof address) == 0 || errno == EINPROGRESS, "connect");
    watch(client->socket, EPOLLIN | (type == SOCK_STREAM ? EPOLLOUT | EPOLLET : 0), client - clients);
    if (type == SOCK_DGRAM) {
        ask(client);
    }
}

// Reads what has arrived for a client, and returns whether that completed a response.
static bool receive(struct client *client) {
    int bytes = read(client->socket, &message, sizeof message);
    bool is_complete = bytes > 0 && (client->missing -= bytes) <= 0;
    if (is_complete) {
        client->missing = 0;
        if (reconnects) {
            bytes = read(client->socket, &message, 1); // The server's FIN may have arrived with the response.
        } else {
            ask(client);
        }
    }
    if (bytes == 0 || (bytes < 0 && errno != EAGAIN)) {
        failures += client->missing != 0;
        close(client->socket);
        open_socket(client);
    }
    return is_complete;
}

static void repeat_lost_datagrams(int sockets, double time) {
    for (int i = 0; i < sockets; i++) {
        if (time > clients[i].asked + DATAGRAM_TIMEOUT) {
            failures++;
            ask(clients + i);
        }
    }
}

static double responses_per_second(int sockets, double seconds) {
    long responses = 0;
    double begin = now() + UNCOUNTED_SECONDS, checked = begin;
    for (double time = now(); time < begin + seconds; time = now()) {
        for (int i = 0, ready = epoll_wait(epoll, events, MAX_EVENTS, 20); i < ready; i++) {
            struct client *client = clients + events[i].data.fd;
            if (client->missing == CONNECTING && !(events[i].events & EPOLLERR)) {
                ask(client);
            } else if (events[i].events & (EPOLLIN | EPOLLERR)) {
                responses += receive(client) && time > begin;
            }
        }
        if (type == SOCK_DGRAM && time > checked + DATAGRAM_TIMEOUT / 4) {
            repeat_lost_datagrams(sockets, time);
            checked = time;
        }
    }
    return responses / seconds;
}

int main(int argc, char **argv) {
    epoll = epoll_create1(0);
    if (argc == 3 && strcmp(argv[1], "serve") == 0) {
        address.sin_port = htons(atoi(argv[2]));
        serve();
    }
    int sockets = argc > 6 ? atoi(argv[5]) : 0;
    if (sockets < 1 || sockets > MAX_SOCKETS || inet_pton(AF_INET, argv[2], &address.sin_addr) != 1) {
        fprintf(stderr, "usage: talk serve PORT | talk tcp|udp|connect ADDRESS PORT SECONDS SOCKETS NAMESPACE...\n");
        return 2;
    }
    address.sin_port = htons(atoi(argv[3]));
    type = strcmp(argv[1], "udp") == 0 ? SOCK_DGRAM : SOCK_STREAM;
    reconnects = strcmp(argv[1], "connect") == 0;
    for (int i = 0; i < sockets; i++) {
        const char *path = argv[6 + i % (argc - 6)];
        int namespace = open(path, O_RDONLY);
        check(namespace >= 0 && setns(namespace, CLONE_NEWNET) == 0, path);
        close(namespace);
        open_socket(clients + i);
    }
    double rate = responses_per_second(sockets, atof(argv[4]));
    printf("%.0f %ld\n", rate, failures);
    return 0;
}
