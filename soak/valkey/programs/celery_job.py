"""Runs a Celery worker on BROKER or CELERY_CONFIG_MODULE. Prints a result and the answers to a ping."""

import os
import subprocess
import sys

from celery import Celery  # type: ignore[import-not-found]


def total(first: int, second: int) -> int:
    return first + second


app = Celery("jobs", broker=os.getenv("BROKER"), backend=os.getenv("BROKER"))
add = app.task(total, name="add")

if sys.argv[1:] == ["worker"]:
    app.worker_main(["--quiet", "worker", "--pool=solo", "--task-events"])
else:
    worker = subprocess.Popen([sys.executable, __file__, "worker"], stdout=sys.stderr)
    try:
        print(add.delay(2, 3).get(timeout=40), len(app.control.ping(timeout=10, limit=1)))
    finally:
        worker.kill()
