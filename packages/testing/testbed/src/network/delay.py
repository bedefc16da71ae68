"""Holds back all frames between two interfaces, in both directions: `delay.py MILLISECONDS ONE OTHER`. Says `ready` when
it does, and ends with its standard input."""

import collections
import select
import socket
import struct
import sys
import time

EVERY_PROTOCOL = 3
SOL_PACKET = 263
ADD_MEMBERSHIP, PROMISCUOUS = 1, 1
# Linux leaves checksums and the cutting of large packets to the network card. A header before each frame says what is left
# to do; it is sent on with the frame.
CARD_HEADER = 15
IGNORE_OUTGOING = 23
FRAME_SIZE_MAX = 70_000
BUFFER_SIZE = 8 * 1024 * 1024


def line(interface):
    opened = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    opened.setsockopt(SOL_PACKET, CARD_HEADER, 1)
    opened.setsockopt(SOL_PACKET, IGNORE_OUTGOING, 1)
    every = struct.pack("iHH8s", socket.if_nametoindex(interface), PROMISCUOUS, 0, b"")
    opened.setsockopt(SOL_PACKET, ADD_MEMBERSHIP, every)
    opened.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_SIZE)
    opened.bind((interface, EVERY_PROTOCOL))
    return opened


def main():
    delay_s = float(sys.argv[1]) / 1000
    one, other = line(sys.argv[2]), line(sys.argv[3])
    across = {one: other, other: one}
    waiting = collections.deque()
    print("ready", flush=True)
    while True:
        while waiting and waiting[0][0] <= time.monotonic():
            _, target, frame = waiting.popleft()
            try:
                target.send(frame)
            except OSError:
                pass  # Lost, as on any line that is full.
        rest_s = max(0, waiting[0][0] - time.monotonic()) if waiting else None
        for source in select.select([sys.stdin, *across], [], [], rest_s)[0]:
            if source is sys.stdin:
                return
            waiting.append((time.monotonic() + delay_s, across[source], source.recv(FRAME_SIZE_MAX)))


main()
