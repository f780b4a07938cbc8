// Usage: flood receive ADDRESS PORT
//        flood send ADDRESS PORT SECONDS
//
// Sends 64-byte UDP packets as fast as possible, or counts them until SIGINT. Each side then prints its count. Both use
// batches, so that the tool costs little compared with the overlay that it measures.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { BATCH = 32, PAYLOAD = 64, RECEIVE_BUFFER = 4 << 20 };

static char payloads[BATCH][PAYLOAD];
static struct iovec vectors[BATCH];
static struct mmsghdr batch[BATCH];
static volatile sig_atomic_t stopped;

static void stop(int signal_number) {
    stopped = signal_number;
}

static void check(bool succeeded, const char *call) {
    if (!succeeded) {
        perror(call);
        exit(1);
    }
}

static void receive(int udp, const struct sockaddr_in *address) {
    int size = RECEIVE_BUFFER;
    check(setsockopt(udp, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof size) == 0, "SO_RCVBUFFORCE");
    // The timeout ends the loop if the signal arrives just before recvmmsg.
    struct timeval timeout = {.tv_usec = 200000};
    check(setsockopt(udp, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout) == 0, "SO_RCVTIMEO");
    check(bind(udp, (const struct sockaddr *)address, sizeof *address) == 0, "bind");
    long received = 0;
    while (!stopped) {
        int count = recvmmsg(udp, batch, BATCH, MSG_WAITFORONE, NULL);
        check(count >= 0 || errno == EINTR || errno == EAGAIN, "recvmmsg");
        received += count > 0 ? count : 0;
    }
    printf("received %ld\n", received);
}

static void flood(int udp, const struct sockaddr_in *address, int seconds) {
    check(connect(udp, (const struct sockaddr *)address, sizeof *address) == 0, "connect");
    alarm(seconds);
    long sent = 0;
    while (!stopped) {
        int count = sendmmsg(udp, batch, BATCH, 0);
        check(count >= 0 || errno == EINTR || errno == ENOBUFS, "sendmmsg");
        sent += count > 0 ? count : 0;
    }
    printf("sent %ld\n", sent);
}

int main(int argc, char **argv) {
    bool receives = argc == 4 && strcmp(argv[1], "receive") == 0;
    bool sends = argc == 5 && strcmp(argv[1], "send") == 0 && atoi(argv[4]) > 0;
    struct sockaddr_in address = {.sin_family = AF_INET};
    if (!(receives || sends) || inet_pton(AF_INET, argv[2], &address.sin_addr) != 1) {
        fprintf(stderr, "usage: flood receive ADDRESS PORT | flood send ADDRESS PORT SECONDS\n");
        return 2;
    }
    address.sin_port = htons(atoi(argv[3]));

    for (int i = 0; i < BATCH; i++) {
        vectors[i] = (struct iovec){payloads[i], PAYLOAD};
        batch[i].msg_hdr = (struct msghdr){.msg_iov = &vectors[i], .msg_iovlen = 1};
    }
    struct sigaction action = {.sa_handler = stop};
    check(sigaction(SIGINT, &action, NULL) == 0 && sigaction(SIGALRM, &action, NULL) == 0, "sigaction");
    int udp = socket(AF_INET, SOCK_DGRAM, 0);
    check(udp >= 0, "socket");
    if (receives) {
        receive(udp, &address);
    } else {
        flood(udp, &address, atoi(argv[4]));
    }
    return 0;
}
