"""Serves and probes TCP, UDP and ping, in both IP versions.

reach.py serve PORT...                             answers in the background, until its PID namespace ends
reach.py serve-in-foreground PORT...               prints "ready", and answers
reach.py probe PROTOCOL,ADDRESS,PORT,SECONDS...    probes all at once, and prints the arguments that were answered
"""
import os, socket, struct, sys, threading, time


def with_checksum(message):
    total = sum(struct.unpack("!%dH" % (len(message) // 2), message))
    return message[:2] + struct.pack("!H", -total % 0xFFFF) + message[4:]


def answer_tcp(listener):
    while True:
        with listener.accept()[0] as client:
            try:
                client.sendall(b"here")
            except ConnectionError:
                pass  # The client has given up.


def answer_udp(server):
    while True:
        data, destination, _, client = server.recvmsg(64, 64)
        server.sendmsg([data], destination, 0, client)


def answer_ping(requests):
    """The kernel itself may not answer IPv4 echo requests (docs/adr/0009)."""
    while True:
        packet, client = requests.recvfrom(1500)
        if packet[20] == 8:
            with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP) as reply:
                reply.bind((socket.inet_ntoa(packet[16:20]), 0))
                reply.sendto(with_checksum(bytes(4) + packet[24:]), client)


def serve(ports, in_background):
    servers = [(answer_ping, socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP))]
    for port in map(int, ports):
        servers.append((answer_tcp, socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True)))
        udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        udp.bind(("::", port))
        servers.append((answer_udp, udp))
    if in_background:
        if os.fork() != 0:
            return
        for descriptor in range(3):
            os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
    print("ready", flush=True)
    for answer, server in servers:
        threading.Thread(target=answer, args=(server,)).start()


def is_answered(protocol, address, port, seconds):
    ipv6 = ":" in address
    family = socket.AF_INET6 if ipv6 else socket.AF_INET
    kind = {"tcp": (socket.SOCK_STREAM,), "udp": (socket.SOCK_DGRAM,), "ping": (socket.SOCK_RAW, 58 if ipv6 else 1)}[protocol]
    token = os.urandom(12)
    request = token if protocol == "udp" else with_checksum(bytes([128 if ipv6 else 8, 0, 0, 0]) + token)
    deadline = time.monotonic() + seconds
    with socket.socket(family, *kind) as client:
        client.settimeout(seconds)
        if protocol == "tcp":
            client.connect((address, port))
            return client.recv(4) == b"here"
        client.settimeout(1)
        while time.monotonic() < deadline:
            # The socket is not connected, because Docker's proxy answers from another address of the host.
            client.sendto(request, (address, port if protocol == "udp" else 0))
            try:
                while time.monotonic() < deadline:
                    packet = client.recv(1500)
                    # A raw socket also gets errors, which quote the request, and requests to its own host.
                    is_reply = protocol == "udp" or (packet[0] == 129 if ipv6 else packet[20] == 0)
                    if is_reply and packet.endswith(token):
                        return True
            except TimeoutError:
                pass  # A datagram can be lost while a neighbor is being resolved.
    return False


def probe(argument):
    protocol, address, port, seconds = argument.split(",")
    try:
        if is_answered(protocol, address, int(port), int(seconds)):
            os.write(1, (argument + "\n").encode())
    except OSError as error:
        os.write(1, f"no {argument}: {error}\n".encode())


if sys.argv[1] != "probe":
    serve(sys.argv[2:], sys.argv[1] == "serve")
else:
    for each in sys.argv[2:]:
        threading.Thread(target=probe, args=(each,)).start()
