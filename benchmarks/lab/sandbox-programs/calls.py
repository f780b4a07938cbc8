"""The clients and the download server of benchmarks/lab/tenants.

    serve PORT                                sends without end to every client
    drain ADDRESS PORT                        reads from five connections for a minute
    time SERVER RESOLVER OUTSIDE SECONDS      prints the seconds of each call, lookup and download as JSON, or fails
"""

import json
import os
import selectors
import socket
import struct
import sys
import time

BLOCK = bytearray(1 << 18)
TIMEOUT = 5


def serve(port: str) -> None:
    listener = socket.create_server(("", int(port)), backlog=1024)
    selector = selectors.DefaultSelector()
    selector.register(listener, selectors.EVENT_READ)
    while True:
        for key, _ in selector.select():
            if key.fileobj is listener:
                client = listener.accept()[0]
                client.setblocking(False)
                selector.register(client, selectors.EVENT_WRITE, client)
                continue
            try:
                key.data.send(BLOCK)
            except ConnectionError:  # The client has what it wanted.
                selector.unregister(key.data)
                key.data.close()


def drain(address: str, port: str) -> None:
    selector = selectors.DefaultSelector()
    for client in [socket.create_connection((address, int(port))) for _ in range(5)]:
        selector.register(client, selectors.EVENT_READ, client)
    end = time.monotonic() + 60
    while time.monotonic() < end:
        for key, _ in selector.select(1):
            read(key.data, 1)


def read(client: socket.socket, at_least: int) -> None:
    while at_least > 0:
        received = client.recv_into(BLOCK)
        if not received:
            raise ConnectionError("the server has closed the connection")
        at_least -= received


def call(server: str) -> None:
    """Makes a request of native/talk.c."""
    with socket.create_connection((server, 7), TIMEOUT) as client:
        client.sendall(struct.pack("=HH100x", 500, 0))
        read(client, 500)


def look_up(resolver: str) -> None:
    """Asks once for a name that no cache has."""
    name = b"\x10" + os.urandom(8).hex().encode() + b"\x07example\x04test\x00"
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(TIMEOUT)
        client.sendto(struct.pack(">6H", 1, 0x100, 1, 0, 0, 0) + name + struct.pack(">2H", 1, 1), (resolver, 53))
        if not client.recv(512).endswith(socket.inet_aton("192.0.2.1")):
            raise ConnectionError("the lookup returned no address")


def download(outside: str) -> None:
    with socket.create_connection((outside, 19), TIMEOUT) as client:
        read(client, 4 << 20)


def time_calls(server: str, resolver: str, outside: str, seconds: str) -> None:
    kinds = {"call": (call, server), "lookup": (look_up, resolver), "download": (download, outside)}
    times: dict[str, list[float]] = {kind: [] for kind in kinds}
    end = time.monotonic() + float(seconds)
    while time.monotonic() < end:
        for kind, (action, address) in kinds.items():
            time.sleep(0.02)
            began = time.monotonic()
            action(address)
            times[kind].append(time.monotonic() - began)
    print(json.dumps(times))


{"serve": serve, "drain": drain, "time": time_calls}[sys.argv[1]](*sys.argv[2:])
