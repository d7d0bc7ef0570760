#!/usr/bin/env python3
# rocketmq-provision DIRECTORY: gives a broker that knows no users yet, whose store is in DIRECTORY, those of another broker, with their rules, topics and
# consumer groups. Proxies ask any broker that is registered whom to let in. It runs before that: RocketMQ writes users itself, so that it is started
# for them once, where nobody else reaches it.
import json, os, shutil, signal, socket, subprocess, sys
from typing import Any, Dict, List, Optional, Tuple

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

CONFIG, OTHER = sys.argv[1] + '/config', sys.argv[1] + '/provision'
CONFIGURATION = '/run/rocketmq/broker.conf'
USERS, RULES, CREATE_RULES, TOPICS, GROUPS = 3005, 3010, 3006, 21, 201
PORT = int(os.environ['PORT'])
START_SECONDS = 120
# As RocketMQ tells of them.
Told = Dict[str, Any]

def brokers() -> List[str]:
  """Addresses of all that are registered."""
  for name_server in remoting.CLUSTER['nameServers'].values():
    try:
      table = remoting.told(name_server, remoting.CLUSTER_INFO).get('brokerAddrTable') or {}
      return [address for group in table.values() for address in group['brokerAddrs'].values()]
    except (OSError, remoting.Trouble):
      pass
  return []

def known() -> Optional[Tuple[List[Told], List[Told], Dict[str, Told]]]:
  """Users, rules and files of the first broker that has any users but those of the servers; None in a cluster that is new."""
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
  """Leaves out what that broker has for itself."""
  table = topics['topicConfigTable']
  return {'topicConfigTable': dict(
    (name, table[name]) for name in table if name not in remoting.CLUSTER['groups'] and not name.startswith('rmq_sys_'))}

def start() -> 'subprocess.Popen[bytes]':
  """RocketMQ with an empty store and the servers' own user."""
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
  # Moved there last.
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
    # It has each user on the disk when it answers.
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
