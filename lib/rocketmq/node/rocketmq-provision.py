#!/usr/bin/env python3
# rocketmq-provision DIRECTORY
# Copies users, rules, topics and consumer groups from another broker into a store that has no users yet.
# Runs before the broker registers, since proxies authenticate clients at any registered broker.
# Only RocketMQ can write users, so this script starts it once where nobody else can reach it.
import json, os, shutil, signal, socket, subprocess, sys
from typing import Any, Dict, List, Optional, Tuple

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

CONFIG, OTHER = sys.argv[1] + '/config', sys.argv[1] + '/provision'
CONFIGURATION = '/run/rocketmq/broker.conf'
USERS, RULES, CREATE_RULES, TOPICS, GROUPS = 3005, 3010, 3006, 21, 201
PORT = int(os.environ['PORT'])
START_SECONDS = 120
# An object in an answer of RocketMQ.
Told = Dict[str, Any]

def brokers() -> List[str]:
  """Lists the addresses of all registered brokers."""
  for name_server in remoting.CLUSTER['nameServers'].values():
    try:
      table = remoting.told(name_server, remoting.CLUSTER_INFO).get('brokerAddrTable') or {}
      return [address for group in table.values() for address in group['brokerAddrs'].values()]
    except (OSError, remoting.Trouble):
      pass
  return []

def known() -> Optional[Tuple[List[Told], List[Told], Dict[str, Told]]]:
  """Returns users, rules and files of the first broker with declared users, or None in a new cluster."""
  for address in brokers():
    try:
      users = remoting.command(address, USERS, {})
      if any(not user['username'].startswith('inner-') for user in users):
        return users, remoting.found(address, RULES, {}) or [], {
          'topics.json': without_own(remoting.command(address, TOPICS, {})), 'subscriptionGroup.json': remoting.command(address, GROUPS, {})}
    except (OSError, remoting.Trouble):
      pass
  return None

def without_own(topics: Told) -> Told:
  """Leaves out the source broker's own topics."""
  table = topics['topicConfigTable']
  return {'topicConfigTable': dict(
    (name, table[name]) for name in table if name not in remoting.CLUSTER['groups'] and not name.startswith('rmq_sys_'))}

def start() -> 'subprocess.Popen[bytes]':
  """Starts RocketMQ with an empty store and the inner user."""
  with open(CONFIGURATION) as file:
    lines = [line for line in file if line.startswith(('auth', 'initAuth', 'innerClient'))]
  own = {'brokerName': 'provision', 'brokerIP1': '127.0.0.1', 'bindAddress': '127.0.0.1', 'listenPort': PORT, 'timerWheelEnable': 'false',
    'storePathRootDir': OTHER, 'storePathCommitLog': OTHER + '/commitlog', 'transactionMetricFlushInterval': 1000}
  path = OTHER + '/broker.conf'
  with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), 'w') as file:
    file.writelines(lines + ['%s=%s\n' % setting for setting in own.items()])
  shutil.chown(path, 'rocketmq', 'rocketmq')
  return subprocess.Popen(['setpriv', '--reuid=rocketmq', '--regid=rocketmq', '--init-groups', 'java', '-Xmx%sm' % os.environ['HEAP_MIB'],
    '-XX:TieredStopAtLevel=1', '--add-exports', 'java.base/jdk.internal.ref=ALL-UNNAMED', '-Dtls.server.mode=disabled',
    '-Drocketmq.home.dir=/opt/rocketmq', '-Duser.home=' + OTHER, '-cp', '/opt/rocketmq/conf:/opt/rocketmq/lib/*', os.environ['MAIN'], '-c', path],
    stdout=subprocess.DEVNULL)

def write(users: List[Told], rules: List[Told]) -> None:
  own = '127.0.0.1:%d' % PORT
  remoting.until(START_SECONDS, 'RocketMQ starts for its users', lambda: socket.create_connection(('127.0.0.1', PORT), 2).close() or True)
  for user in users:
    remoting.provide_user(own, user['username'], user['password'], user['userType'])
  for acl in rules:
    remoting.command(own, CREATE_RULES, {'subject': acl['subject']}, acl)

def provision() -> None:
  shutil.rmtree(OTHER, ignore_errors=True)
  # The users are moved into place last, so they prove a finished run.
  if os.path.exists(CONFIG + '/users'):
    return
  there = known()
  if there is None:
    return
  users, rules, files = there
  remoting.explain('%s gets the users of the other brokers' % os.environ['BROKER_GROUP'])
  for folder in (CONFIG, OTHER):
    os.makedirs(folder, exist_ok=True)
    shutil.chown(folder, 'rocketmq', 'rocketmq')
  shutil.chown(sys.argv[1], 'rocketmq', 'rocketmq')
  server = start()
  try:
    write(users, rules)
  finally:
    # RocketMQ writes each user to disk before it answers.
    server.send_signal(signal.SIGKILL)
    server.wait()
  for name, content in files.items():
    with open('%s/%s' % (CONFIG, name), 'w') as file:
      json.dump(content, file)
    shutil.chown('%s/%s' % (CONFIG, name), 'rocketmq', 'rocketmq')
  for part in ('acls', 'users'):
    shutil.rmtree('%s/%s' % (CONFIG, part), ignore_errors=True)
    os.rename('%s/config/%s' % (OTHER, part), '%s/%s' % (CONFIG, part))
  shutil.rmtree(OTHER)
  remoting.explain('')

remoting.main(provision)
