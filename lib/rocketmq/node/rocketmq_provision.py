#!/usr/bin/env python3
# Copies users, rules, topics and consumer groups from another broker into a store without them.
# Runs before the broker registers, since proxies authenticate clients at any registered broker.
# A master without topics would also make its slaves delete theirs.
import json
import os
import shutil
import subprocess
import time

import rocketmq_fifo as fifo
import rocketmq_remoting as remoting
import rocketmq_store as store
from rocketmq_offsets import create_first_offsets
from rocketmq_peers import Peers, hosts
from rocketmq_remoting import Told, Trouble, command
from rocketmq_store import CONFIG

OTHER = store.STORE / 'provision'
USERS, RULES, CREATE_RULES, TOPICS, GROUPS, CONSUMED = 3005, 3010, 3006, 21, 201, 43
PORT = os.environ['PORT']
# Seconds that a broker with messages waits for another's users. That broker may be waiting for this one.
WAIT_SECONDS = 60

def files_of(address: str) -> dict[str, Told]:
  """Returns the files to take from a broker, without its own topics."""
  table = command(address, TOPICS, {})['topicConfigTable']
  group = remoting.group_of(address)
  topics = {name: fifo.copy_between(its, group, store.GROUP) for name, its in table.items()
    if name not in remoting.CLUSTER['groups'] and not name.startswith('rmq_sys_')}
  # Offsets hold for one group only. Without them, consumers would begin anew, or skip what is waiting.
  offsets = {'consumerOffset': CONSUMED, 'delayOffset': remoting.DELAYED} if address in store.MEMBERS else {}
  codes = {'subscriptionGroup': GROUPS, **offsets}
  files = {name: command(address, code, {}) for name, code in codes.items()}
  if not offsets and not (CONFIG / 'consumerOffset.json').exists():
    files['consumerOffset'] = create_first_offsets(address, topics)
  return {**files, 'topics': {'topicConfigTable': topics}}

def write_users(users: list[Told], rules: list[Told]) -> None:
  """Starts RocketMQ once where nobody else can reach it, since only RocketMQ can write users."""
  lines = store.CONFIGURATION.read_text('latin-1').splitlines()
  own = {'brokerName': 'provision', 'brokerIP1': '127.0.0.1', 'bindAddress': '127.0.0.1', 'listenPort': PORT,
    'timerWheelEnable': 'false', 'storePathRootDir': OTHER, 'storePathCommitLog': OTHER / 'commitlog',
    'transactionMetricFlushInterval': 1000}
  path, address = OTHER / 'broker.conf', '127.0.0.1:' + PORT
  path.touch(0o600)
  path.write_text('\n'.join([line for line in lines if line.startswith(('auth', 'initAuth', 'innerClient'))]
    + [f'{name}={value}' for name, value in own.items()]), 'latin-1')
  store.hand_to_broker(CONFIG, OTHER, path)
  server = subprocess.Popen(['setpriv', '--reuid=rocketmq', '--regid=rocketmq', '--init-groups', 'java',
    f'-Xmx{os.environ["HEAP_MIB"]}m', '-XX:TieredStopAtLevel=1', '--add-exports',
    'java.base/jdk.internal.ref=ALL-UNNAMED', '-Dtls.server.mode=disabled',
    '--enable-native-access=ALL-UNNAMED', '-Dsun.misc.unsafe.memory.access=allow',
    '-Drocketmq.home.dir=/opt/rocketmq', f'-Duser.home={OTHER}', '-cp',
    '/opt/rocketmq/conf:/opt/rocketmq/lib/*', os.environ['MAIN'], '-c', path], stdout=subprocess.DEVNULL)
  try:
    remoting.until(120, 'RocketMQ starts for its users', lambda: remoting.ask(address, USERS))
    for user in users:
      remoting.provide_user(address, user['username'], user['password'], user['userType'], user['userStatus'])
    for acl in rules:
      command(address, CREATE_RULES, {'subject': acl['subject']}, acl)
  finally:
    # RocketMQ writes each user to disk before it answers.
    server.kill()
    server.wait()

def source(peers: Peers) -> tuple[list[Told], list[Told], dict[str, Told]] | None:
  """Returns the users, rules and files of a broker with declared users, or None in a new cluster."""
  others = [its for its in dict.fromkeys(store.MEMBERS + remoting.brokers()) if its != store.OWN]
  since = time.monotonic()
  while True:
    peers.ask(others)
    heard = peers.recent(others)
    awaited = [address for address in others if address not in heard or heard[address].get('users')]
    for address in heard:
      # A broker rejects a new inter-node password until the roll-out reaches it, which waits for this broker.
      if 'address' in heard[address] or heard[address].get('refuses') == remoting.NO_PERMISSION:
        continue
      try:
        # The rules come first. They have a user's fingerprint only once a deploy has created that user.
        rules = remoting.found(address, RULES, {}) or []
        users = command(address, USERS, {})
        if any(not user['username'].startswith('inner-') for user in users):
          return users, rules, files_of(address)
      except (OSError, Trouble):
        awaited.append(address)
    if not awaited or (peers.facts['end'] and time.monotonic() - since > WAIT_SECONDS):
      return None
    remoting.explain(f'{store.GROUP} waits for the users and topics of {hosts(awaited)}: start these hosts')
    time.sleep(0.3)

def provision(peers: Peers) -> None:
  shutil.rmtree(OTHER, ignore_errors=True)
  there = None if store.has_users() else source(peers)
  if there:
    users, rules, files = there
    remoting.explain(f'{store.GROUP} gets the users of the other brokers')
    for folder in (CONFIG, OTHER):
      folder.mkdir(parents=True, exist_ok=True)
    write_users(users, rules)
    # The users are moved into place last, so they prove a finished run.
    for part in ('users', 'acls'):
      shutil.rmtree(CONFIG / part, ignore_errors=True)
    for name, content in files.items():
      (CONFIG / f'{name}.json').write_text(json.dumps(content))
      store.hand_to_broker(CONFIG / f'{name}.json')
    for part in ('acls', 'users'):
      (OTHER / 'config' / part).rename(CONFIG / part)
    shutil.rmtree(OTHER)
