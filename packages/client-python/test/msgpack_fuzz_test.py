"""Gives the MessagePack reader seeded random values, and the same bytes cut off and changed."""

import os
import random
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

from tranca._msgpack import pack, unpack

SIZES = (0, 1, 15, 16, 31, 32, 255, 256)


def any_value(dice: random.Random, depth: int = 0) -> object:
    kind = dice.randrange(7 if depth < 2 else 5)
    if kind == 0:
        return dice.choice((None, True, False))
    if kind == 1:
        return dice.choice((-1, 1)) * ((1 << dice.randrange(63)) + dice.randrange(-1, 2))
    if kind == 2:
        return dice.uniform(-1e9, 1e9)
    if kind == 3:
        return dice.choice("aç€😀") * dice.choice(SIZES)
    if kind == 4:
        return bytes([dice.randrange(256)]) * dice.choice(SIZES)
    items = [any_value(dice, depth + 1) for _ in range(dice.choice((0, 1, 2, 15, 16)))]
    return items if kind == 5 else {f"k{at}": item for at, item in enumerate(items)}


class MessagePackFuzz(unittest.TestCase):
    def test_values_come_back_and_a_part_of_one_is_refused(self) -> None:
        for seed in range(500):
            dice = random.Random(seed)
            value = any_value(dice)
            data = pack(value)
            self.assertEqual(repr(unpack(data)), repr(value), seed)
            for wrong in (data[: dice.randrange(len(data))], data + b"\0"):
                self.assertRaises(ValueError, unpack, wrong)

    def test_changed_bytes_give_a_value_or_a_value_error(self) -> None:
        refused = 0
        for seed in range(5_000):
            dice = random.Random(seed)
            data = bytearray(pack(any_value(dice, 1)))
            for _ in range(dice.randint(1, 3)):
                data[dice.randrange(min(len(data), 24))] = dice.randrange(256)
            try:
                value = unpack(bytes(data))
            except ValueError:
                refused += 1
                continue
            self.assertEqual(repr(unpack(pack(value))), repr(value), seed)
        self.assertTrue(500 < refused < 4_900, refused)

    def test_huge_sizes_and_depths_are_refused(self) -> None:
        for head in b"\xc6\xdb\xdd\xdf":
            self.assertRaises(ValueError, unpack, bytes([head]) + b"\xff" * 8)
        for level in (b"\x91", b"\x81\xa0", b"\x81"):
            self.assertRaises(ValueError, unpack, level * 100_000 + b"\0")


if __name__ == "__main__":
    unittest.main()
