#!/usr/bin/env python3
# rocketmq-leave [--declared=JSON] HOST... or HOST/BROKER...
# Prepares the cluster for losing hosts, or brokers of remaining hosts. A group that leaves entirely stops
# taking messages and must become empty. Its consumers get time for as long as they make progress. In any
# other group, a complete copy stays and leads.
# Running it twice changes nothing. Exits 3 if something would be lost.
# JSON has the brokers that the code declares, like `groups` in cluster.json. That file is not up to date: it
# may lack the brokers of an interrupted growth, and have those that an interrupted shrink has removed.
# MIN_IN_SYNC has the declared minInSyncReplicas.
import contextlib, functools, json, os, sys, time
from pathlib import Path

sys.dont_write_bytecode = True
import rocketmq_departure as departure
import rocketmq_remoting as remoting
from rocketmq_unread import Offsets, count_unread

CLUSTER, Trouble = remoting.CLUSTER, remoting.Trouble
ALL_TOPICS, ALL_OFFSETS, ALL_GROUPS, HIGHEST, LOWEST, TIMED, LEVELS = 21, 43, 201, 30, 31, 61, 45
STAYS = 3
READERS = Path('/etc/rocketmq/readers.json')
LEAVING = [word for word in sys.argv[1:] if not word.startswith('--declared=')]
DECLARED = next((json.loads(word.partition('=')[2]) for word in sys.argv[1:] if word not in LEAVING), CLUSTER['groups'])
# Holds messages that wait for a retry or a delay level: level 1 in queue 0, and so on.
WAITING = 'SCHEDULE_TOPIC_XXXX'
# The servers' own topics, apart from the topics that begin with rmq_sys_.
OWN = (WAITING, remoting.PROBE, CLUSTER['name'] + '_REPLY_TOPIC', 'DefaultHeartBeatSyncerTopic', 'OFFSET_MOVED_EVENT', 'TRANS_CHECK_MAX_TIME_TOPIC')
# Seconds to wait for consumers that make no progress. A broker checks for ended transactions every 30 s.
PATIENCE = 45
# A message that a gRPC consumer takes but does not acknowledge comes back, after a minute for push consumers.
# The broker keeps its records for that long, even for acknowledged messages.
TAKEN, TAKEN_PATIENCE = 'messages that consumers have taken and may give back', 90
# A broker redelivers a message some seconds after dropping its record.
SETTLED = 30

def timed_in(address: str, settings: list[bytes]) -> dict[str, int]:
  """
  Counts the messages that a broker's timer holds, by kind.
  The timer's counts by topic stay too high or too low after a kill. So they only name what its wheel holds.
  """
  counts: dict[str, int] = {}
  for topic, timed in remoting.command(address, TIMED, {}).get('timingCount', {}).items():
    if timed['count'] > 0:
      counts[TAKEN if topic.startswith('rmq_sys_REVIVE_LOG') else f'of topic {topic} that are delayed'] = timed['count']
  runtime = remoting.command(address, remoting.RUNTIME, {})['table']
  held = int(runtime['timerCongestNum']) + int(runtime['timerOffsetBehind'])
  if held > 0:
    return counts or {'that are delayed or unacknowledged': held}
  # A timer in RocksDB leaves the wheel empty.
  return {} if b'timerRocksDBEnable=false' in settings else counts

def read_offsets(address: str) -> Offsets:
  return remoting.command(address, ALL_OFFSETS, {}).get('offsetTable', {})

def read_groups(address: str) -> set[str]:
  return set(remoting.command(address, ALL_GROUPS, {})['subscriptionGroupTable'])

def left_in(address, settings, subscriptions):
  """Counts the messages that consumers have yet to get from a broker, by kind."""
  def ask(kind, topic, queue):
    return int(remoting.told(address, kind, {'topic': topic, 'queueId': queue}, signed=True)['offset'])
  # One request covers a topic. The built-in BenchmarkTest alone has 1,024 queues.
  read_bounds = functools.cache(lambda topic: remoting.read_bounds(address, topic, 30))
  def behind(topic, queue, next_one):
    first, end = read_bounds(topic).get(str(queue)) or (ask(LOWEST, topic, queue), ask(HIGHEST, topic, queue))
    return end - max(next_one, first)
  topics = remoting.told(address, ALL_TOPICS, signed=True)['topicConfigTable']
  groups = read_groups(address) | {key.partition('@')[2] for key in subscriptions}
  left = count_unread(topics, {**subscriptions, **read_offsets(address)}, groups, OWN, behind)
  left['that wait for a retry or a delay'] = sum(
    behind(WAITING, int(level) - 1, next_one) for level, next_one in remoting.told(address, LEVELS, signed=True).get('offsetTable', {}).items())
  left.update(timed_in(address, settings))
  return dict((what, count) for what, count in left.items() if count > 0)

def record_progress(group: str, left: int, most: int) -> int:
  """Stores the amounts for rocketmq-progress, and returns the highest count so far. The disk may be full."""
  most = max(most, left)
  with contextlib.suppress(OSError):
    remoting.REASON.with_name('leaving').write_text(f'{group} {most - left} {most}')
  return most

def read_subscriptions(group: str, staying: dict[str, list[str]]) -> Offsets:
  """A consumer group that has read a topic only from other brokers has no offsets on this one."""
  keys = []
  for other in staying.keys() - {group}:
    try:
      master = remoting.master_of(other)
      groups = read_groups(master)
      keys += [key for key in read_offsets(master) if key.split('@')[1] in groups]
    except (OSError, Trouble):
      # An interrupted shrink may have stopped a group that leaves too.
      if staying[other]:
        raise
  # A declared group that has never connected will start at the first message.
  own, granted = remoting.master_of(group), json.loads(remoting.text_if_any(READERS) or '{}')
  waiting = (granted.keys() & read_groups(own)) - {key.split('@')[1] for key in [*keys, *read_offsets(own)]}
  keys += [f'{topic}@{name}' for name in waiting for topic in granted[name]]
  return {key: {} for key in keys}

def empty(group, staying):
  remaining = [address for addresses in staying.values() for address in addresses]
  try:
    master = remoting.master_of(group)
    settings = remoting.read_settings(master).splitlines()
  except (OSError, Trouble):
    if departure.is_emptied(remaining, group):
      return
    raise
  if b'brokerPermission=4' not in settings:
    for address in remaining:
      with contextlib.suppress(OSError):
        departure.forget_emptied([address], [group])
  elif departure.is_emptied(remaining, group):
    return
  if b'popConsumerKVServiceEnable=true' in settings:
    raise Trouble(f'{group} cannot count unacknowledged messages with popConsumerKVServiceEnable: deploy the former '
      'groups without it, keep popConsumerKVServiceInit, wait out the longest invisible time, and lower groups then', STAYS)
  subscriptions = read_subscriptions(group, staying)
  remoting.configure(master, 'brokerPermission=4')
  # The controllers elect a slave if the master stops first.
  for slave in sorted(set(remoting.members(group).values()) - {master}) if CLUSTER['controllers'] else []:
    with contextlib.suppress(OSError):
      remoting.configure(slave, 'brokerPermission=4')
  left, since, most = None, time.monotonic(), 0
  while True:
    now = left_in(master, settings, subscriptions)
    most = record_progress(group, sum(now.values()), most)
    if now != left:
      left, since = now, time.monotonic()
    if not left and time.monotonic() - since > SETTLED:
      return departure.record_emptied(remaining, group)
    if left and time.monotonic() - since > (TAKEN_PATIENCE if list(left) == [TAKEN] else PATIENCE):
      # Taken messages get no count, since the broker has more records than messages.
      counts = ', '.join(what if what == TAKEN else '%d %s' % (count, what) for what, count in sorted(left.items()))
      raise Trouble('%s takes no more messages, and has %s: consume them and deploy again' % (group, counts), STAYS)
    time.sleep(1)

def lower_minimum(staying: list[str]) -> None:
  """A smaller group would otherwise reject messages until its brokers have restarted with their new settings."""
  declared = os.environ.get('MIN_IN_SYNC', '')
  for address in staying if declared and CLUSTER['controllers'] else []:
    with contextlib.suppress(OSError):
      if int(remoting.parse_settings(remoting.read_settings(address)).get('minInSyncReplicas', 1)) > int(declared):
        remoting.configure(address, f'minInSyncReplicas={declared}')

def keep(group, staying):
  """Ensures that a broker in `staying` has all of a group's messages, and leads if masters can move."""
  master = remoting.master_of(group)
  if CLUSTER['controllers']:
    able = [address for address in staying if address in remoting.addresses(remoting.copies(group)['inSyncReplicas'])]
  else:
    able = [address for address in staying if address == master or remoting.copied_to(group, address)]
  if not able:
    raise Trouble('no copy of %s that stays is in sync: deploy again when one is' % group, STAYS)
  lower_minimum(staying)
  if CLUSTER['controllers'] and master not in staying:
    remoting.hand_over(group, able[0])

def add_registered() -> None:
  """Adds the brokers of an interrupted growth, which already take messages. An unknown host is named by its broker."""
  for name_server in CLUSTER['nameServers'].values():
    for group, brokers in remoting.list_registered(name_server).items():
      hosts = {address: host for host, address in DECLARED.get(group, {}).items()}
      members = CLUSTER['groups'].setdefault(group, {})
      for _, address in sorted(brokers.items()):
        if address not in members.values():
          members.setdefault(hosts.get(address, remoting.host_of(address)), address)

def is_named(host: str, group: str) -> bool:
  """Whether this call removes a broker. One on an unknown host may be on any unknown host that leaves."""
  if host in CLUSTER['hosts'] or host in DECLARED.get(group, {}):
    return host in LEAVING or f'{host}/{group}' in LEAVING
  unknown = [word.partition('/') for word in LEAVING if word.partition('/')[0] not in CLUSTER['hosts']]
  return any(service in ('', group) for _, _, service in unknown)

def assert_no_group_moves(staying: dict[str, list[str]]) -> None:
  """Brokers are removed before others are added, so new hosts would have no replica to copy."""
  for place, (group, members) in enumerate(sorted(CLUSTER['groups'].items())):
    if not staying[group] and DECLARED.get(group, {}).keys() - members.keys():
      raise Trouble(f'{group} would move to {", ".join(DECLARED[group])}, and keep none of its replicas: '
        f'deploy the previous hosts with groups: {place} first, and raise groups again afterwards', STAYS)

def leave():
  departure.end_previous_command()
  remoting.take_password()
  add_registered()
  staying = {group: [address for host, address in members.items() if host in DECLARED.get(group, {}) and not is_named(host, group)]
    for group, members in CLUSTER['groups'].items()}
  assert_no_group_moves(staying)
  for group, members in CLUSTER['groups'].items():
    if any(is_named(host, group) for host in members):
      if staying[group]:
        keep(group, staying[group])
      else:
        empty(group, staying)

remoting.main(leave)
