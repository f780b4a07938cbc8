"""One end of a stream in RelayedStreamsNamespaceTest: stream.py PREFIX ROLE HOST PORT, where the HOST "-" listens.

The roles are "read", and what a writer does after its last byte: "close", "exit", "shutdown" or "stay".
The role "overfill" pauses the reader at once, writes until its own kernel accepts no more, and exits.
The role "print" writes the data to standard output, for a writer in another language.
A writer then creates PREFIX.written. The reader falls behind, pauses while that file exists without PREFIX.resume,
and finally writes "all", "error", "truncated" or "silence" to PREFIX.result.
"""
import fcntl
import os
import random
import select
import signal
import socket
import sys
import termios
import time
from pathlib import Path

prefix, role, host, port = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])
DATA = random.Random(1).randbytes(6_000_000)
written, resume, length = Path(prefix + ".written"), Path(prefix + ".resume"), Path(prefix + ".length")


def new_socket(family=socket.AF_INET):
    opened = socket.socket(family)
    opened.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
    return opened


def accept():
    listener = new_socket(socket.AF_INET6)  # As in the JDK, a listener takes both IP versions.
    listener.bind(("", port))
    listener.listen()
    while True:
        accepted = listener.accept()[0]
        if accepted.recv(1):
            accepted.send(b"!")
            return accepted


def connect():
    """Waits until the whole path exists."""
    while True:
        attempt = new_socket()
        try:
            attempt.connect((host, port))
            attempt.send(b"?")
            if attempt.recv(1):
                return attempt
        except OSError:
            attempt.close()
        time.sleep(0.1)


def read(peer):
    # Only keep-alive tells a program that its own link has gone.
    peer.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in (socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_KEEPCNT, 5):
        peer.setsockopt(socket.IPPROTO_TCP, option, value)
    peer.settimeout(25)
    received = bytearray()
    try:
        while part := peer.recv(32768):
            received += part
            time.sleep(len(part) / 3_000_000)
            while (written.exists() or length.exists()) and not resume.exists():
                time.sleep(0.05)
        expected = int(length.read_text()) if length.exists() else len(DATA)
        return "all" if received == (DATA * (expected // len(DATA) + 1))[:expected] else "truncated"
    except OSError as error:
        return "error" if error.errno else "silence"


def overfill(peer):
    length.touch()
    peer.setblocking(False)
    sent = 0
    while select.select([], [peer], [], 1)[1]:
        sent += peer.send(memoryview(DATA)[sent % len(DATA):])
    peer.close()
    length.write_text(str(sent))
    written.touch()


def write(peer):
    peer.sendall(DATA[:1000] if role == "stay" else DATA)
    if role == "close":
        peer.close()
    elif role == "shutdown":
        peer.shutdown(socket.SHUT_WR)
        while any(fcntl.ioctl(peer, termios.TIOCOUTQ, bytes(4))):
            time.sleep(0.01)
    written.touch()
    if role == "exit":
        os._exit(0)
    signal.pause()


if role == "print":
    sys.stdout.buffer.write(DATA)
    sys.exit()
connection = accept() if host == "-" else connect()
if role == "read":
    Path(prefix + ".part").write_text(read(connection))
    os.rename(prefix + ".part", prefix + ".result")
elif role == "overfill":
    overfill(connection)
else:
    write(connection)
