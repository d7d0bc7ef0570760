"""A Celery task, and a publisher that sends it until its standard input ends. `recipe` is from the manual."""

import importlib
import itertools
import os
import select
import sys

app = importlib.import_module("recipe").app


def report(event: str, number: int) -> None:
    # A worker redirects sys.stdout to its log.
    os.write(1, f"{event} {number}\n".encode())


def receive(number: int) -> None:
    report("received", number)


task = app.task(name="receive")(receive)

if __name__ == "__main__":
    # These are more than the worker prefetches, so they would block it unless the broker holds them.
    for _ in range(12):
        task.apply_async((0,), countdown=3600)
    for each in itertools.count(1):
        if select.select([sys.stdin], [], [], 0.1)[0]:
            break
        try:
            task.delay(each)
            report("confirmed", each)
        except Exception as error:
            print(repr(error), file=sys.stderr)
