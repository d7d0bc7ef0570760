#!/usr/bin/env -S python3 -B
# Delays the start of a controller with an empty disk until its vote is safe.
# Together with a stale or another empty controller it would form a majority, and erase the third one's log.
import time
from pathlib import Path

import rocketmq_remoting as remoting
from rocketmq_election import controller_may_vote
from rocketmq_peers import Peers, hosts


def has_log() -> bool:
  for path in Path('/var/lib/rocketmq/controller').glob('*/data/[0-9]*'):
    with path.open('rb') as file:
      if any(file.read(8)):
        return True
  return False

def wait() -> None:
  controllers = list(remoting.CLUSTER['controllers'].values())
  own = remoting.CLUSTER['controllers'][remoting.HOST]
  peers = Peers(own, remoting.CONTROLLER_INFO, {})
  while not controller_may_vote(own, peers.ask(controllers), peers.recent(controllers)):
    others = hosts([address for address in controllers if address != own])
    remoting.explain(f'this controller has an empty disk, and waits for those of {others}: start these hosts')
    time.sleep(0.2)

def start() -> None:
  if not has_log():
    wait()
  remoting.explain('')

remoting.main(start)
