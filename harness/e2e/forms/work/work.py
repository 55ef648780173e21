"""The work of the Python projects. Their tests copy this file into each of them."""
import pathlib

FACTOR = int(pathlib.Path(__file__).with_name("work.txt").read_text())


def spin(steps: int) -> int:
    total = 0
    for step in range(steps):
        total = (total * 31 + step) % 1009
    return total


def work(size: int = 1) -> int:
    return spin(3000 * size * FACTOR)


def prepare(*ignored: object) -> None:
    spin(12000)
