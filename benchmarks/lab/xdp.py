"""Connects two interfaces with XDP, to emulate a cable.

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
MOVE, CALL, EXIT = 0xB7, 0x85, 0x95
REDIRECT = 23


def bpf(command: int, attributes: bytes) -> int:
    descriptor: int = ctypes.CDLL(None, use_errno=True).syscall(SYS_BPF[platform.machine()], command, attributes, len(attributes))
    if descriptor < 0:
        raise OSError(ctypes.get_errno(), f"bpf({command}): {os.strerror(ctypes.get_errno())}")
    return descriptor


def redirect(source: int, target: int) -> None:
    """Runs "return bpf_redirect(target, 0)" for each frame that the source interface receives, until this process exits."""
    steps = [(MOVE, 1, target), (MOVE, 2, 0), (CALL, 0, REDIRECT), (EXIT, 0, 0)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("BBhi", operation, register, 0, value) for operation, register, value in steps))
    licence = ctypes.create_string_buffer(b"Apache-2.0")
    program = bpf(PROG_LOAD, struct.pack("IIQQ", PROG_TYPE_XDP, len(steps), ctypes.addressof(code), ctypes.addressof(licence)))
    bpf(LINK_CREATE, struct.pack("IIII", program, source, ATTACH_XDP, IN_DRIVER))


if __name__ == "__main__":
    one, other = map(socket.if_nametoindex, sys.argv[1:])
    redirect(one, other)
    redirect(other, one)
    print("joined", flush=True)
    signal.pause()
