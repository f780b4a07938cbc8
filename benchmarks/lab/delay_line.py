"""Connects two interfaces with a cable that delays and loses frames: delay_line.py ONE OTHER LOSS_PERCENT MILLISECONDS.

It needs no netem, and is fast enough for the tens of megabits per second that TCP reaches on such a path.
"""

import collections
import random
import select
import socket
import sys
import time

ETH_P_ALL = 3
SO_RCVBUFFORCE = 33


def attach(interface: str) -> socket.socket:
    end = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    end.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 8 << 20)
    end.bind((interface, ETH_P_ALL))
    return end


def relay(one: socket.socket, other: socket.socket, loss_percent: float, delay: float) -> None:
    in_flight: collections.deque[tuple[float, socket.socket, bytes]] = collections.deque()
    while True:
        for end in select.select([one, other], [], [], max(0, in_flight[0][0] - time.monotonic()) if in_flight else None)[0]:
            frame = end.recv(65535)
            if random.random() * 100 >= loss_percent:
                in_flight.append((time.monotonic() + delay, other if end is one else one, frame))
        while in_flight and in_flight[0][0] <= time.monotonic():
            _, target, frame = in_flight.popleft()
            try:
                target.send(frame)
            except OSError as error:
                print(f"lost a further frame: {error}", flush=True)


if __name__ == "__main__":
    ends = attach(sys.argv[1]), attach(sys.argv[2])
    print("joined", flush=True)
    relay(*ends, float(sys.argv[3]), float(sys.argv[4]) / 1000)
