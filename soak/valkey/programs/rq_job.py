"""Runs an RQ worker on the variable BROKER, and ends it by its channel. Prints a job's result."""

import os
import threading
import time

from redis import Redis  # type: ignore[import-not-found]
from rq import Queue, SimpleWorker  # type: ignore[import-not-found]
from rq.command import send_shutdown_command  # type: ignore[import-not-found]

connection = Redis.from_url(os.environ["BROKER"])
queue = Queue(connection=connection)
job = queue.enqueue("operator.add", 2, 3)
worker = SimpleWorker([queue], connection=connection)


def end_worker() -> None:
    while not job.is_finished:
        time.sleep(0.1)
    send_shutdown_command(connection, worker.name)


threading.Thread(target=end_worker, daemon=True).start()
worker.work(logging_level="ERROR")
print(job.return_value())
