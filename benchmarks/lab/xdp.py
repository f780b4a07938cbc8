"""Connects two interfaces with XDP, to emulate a cable: xdp.py ONE OTHER [LOSS_PERCENT].

Only the bytes of a frame cross the link. Linux's packet metadata, such as the checksum and GSO state, is discarded.
The constants and structure layouts are from linux/bpf.h.
"""

import ctypes
import os
import platform
import signal
import socket
import struct
import sys

SYS_BPF = {"x86_64": 321, "aarch64": 280}
PROG_LOAD, LINK_CREATE = 5, 28
PROG_TYPE_XDP, ATTACH_XDP, IN_DRIVER = 6, 37, 4
MOVE, AND, SKIP_IF_AT_LEAST, CALL, EXIT = 0xB7, 0x57, 0x35, 0x85, 0x95
RANDOM, REDIRECT = 7, 23
XDP_DROP = 1


def bpf(command: int, attributes: bytes) -> int:
    descriptor: int = ctypes.CDLL(None, use_errno=True).syscall(SYS_BPF[platform.machine()], command, attributes, len(attributes))
    if descriptor < 0:
        raise OSError(ctypes.get_errno(), f"bpf({command}): {os.strerror(ctypes.get_errno())}")
    return descriptor


def redirect(source: int, target: int, loss_percent: float) -> None:
    """Runs "return bpf_redirect(target, 0)" for each frame that the source interface receives, until this process exits."""
    steps = [(MOVE, 1, 0, target), (MOVE, 2, 0, 0), (CALL, 0, 0, REDIRECT), (EXIT, 0, 0, 0)]  # operation, register, offset, value
    if loss_percent:
        steps[:0] = [(CALL, 0, 0, RANDOM), (AND, 0, 0, 0xFFFFFF), (SKIP_IF_AT_LEAST, 0, 2, round(loss_percent / 100 * 0x1000000)),
                     (MOVE, 0, 0, XDP_DROP), (EXIT, 0, 0, 0)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("BBhi", *step) for step in steps))
    licence = ctypes.create_string_buffer(b"Apache-2.0")
    program = bpf(PROG_LOAD, struct.pack("IIQQ", PROG_TYPE_XDP, len(steps), ctypes.addressof(code), ctypes.addressof(licence)))
    bpf(LINK_CREATE, struct.pack("IIII", program, source, ATTACH_XDP, IN_DRIVER))


if __name__ == "__main__":
    one, other = map(socket.if_nametoindex, sys.argv[1:3])
    loss = float(sys.argv[3]) if sys.argv[3:] else 0
    redirect(one, other, loss)
    redirect(other, one, loss)
    print("joined", flush=True)
    signal.pause()
