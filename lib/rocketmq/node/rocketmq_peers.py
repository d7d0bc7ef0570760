#!/usr/bin/env python3
# Lets servers report to each other what their disks hold before they start.
# A waiting server answers on a port that RocketMQ later takes over, so one request shows if it is running.
import contextlib
import json
import socket
import threading
import time
from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor

import rocketmq_remoting as remoting
from rocketmq_remoting import Told

# How many seconds a server's last report stays valid. It does not answer while Java starts.
MEMORY = 300

class Peers:
  """
  Exchanges `facts`, which go both ways. So whoever has heard from a server has been heard by it.
  The facts of a waiting server have its `address`. A running server gives RocketMQ's answer to `code`.
  """
  def __init__(self, address: str, code: int, facts: Told, below: int = 0):
    self.code, self.below, self.facts = code, below, {**facts, 'address': address}
    self.heard: dict[str, tuple[float, Told]] = {}
    host, port = address.split(':')
    server = socket.create_server((host, int(port) - below))
    threading.Thread(target=self.answer, args=[server], daemon=True).start()

  def answer(self, server: socket.socket) -> None:
    while True:
      # RocketMQ's own requests come here too, and get no answer.
      with contextlib.suppress(OSError, ValueError, KeyError, TypeError), server.accept()[0] as connection:
        connection.settimeout(1)
        facts = json.loads(remoting.receive(connection)[0]['extFields']['facts'])
        if facts:
          self.heard[facts['address']] = time.monotonic(), facts
        connection.sendall(remoting.frame(0, {}, json.dumps(self.facts).encode()))

  def ask(self, addresses: Collection[str]) -> dict[str, Told]:
    """Returns the facts of those that answer now."""
    def facts_of(address: str) -> Told:
      host, port = address.split(':')
      try:
        facts: Told = remoting.told(f'{host}:{int(port) - self.below}', self.code,
          {'facts': json.dumps(self.facts)}, signed=bool(self.below))
      except remoting.Refusal as rejection:
        facts = {'refuses': rejection.answer}
      except OSError:
        return {}
      self.heard[address] = time.monotonic(), facts
      return facts
    with ThreadPoolExecutor(9) as pool:
      answers = zip(addresses, pool.map(facts_of, addresses), strict=True)
      return {address: facts for address, facts in answers if facts}

  def recent(self, addresses: Collection[str]) -> dict[str, Told]:
    """Returns the latest facts of those that have answered recently."""
    since = time.monotonic() - MEMORY
    return {its: self.heard[its][1] for its in addresses if its in self.heard and self.heard[its][0] > since}

def hosts(addresses: Collection[str]) -> str:
  return ', '.join(sorted(set(map(remoting.host_of, addresses))))
