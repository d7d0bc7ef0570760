#!/usr/bin/env python3
# rocketmq-joined [degraded HOST...|drift]
# Completes a cluster once all its servers run. Creates users, rules, topics and consumer groups on every
# broker, and removes what has left the code. Spreads the masters over the hosts, and sends a message through
# each group. Reverts the servers' members and durability settings.
# Runs on one host. Running it twice changes nothing. With ONLY_USERS, it applies only users.
#   degraded   applies users, rules, the retention, and the settings of existing topics and groups to the running brokers,
#              and reverts the manual changes that cut a broker off from the other servers
#   drift      only prints how the brokers differ from the declarations
import json, os, re, sys, time
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
import drift_lines
import ledger
import rocketmq_declared_users as declared_users
import rocketmq_departure as departure
import rocketmq_durability as durability
import rocketmq_fifo as fifo
import rocketmq_fifo_conversion as conversion
import rocketmq_inner_user as inner_user
import rocketmq_ledger
import rocketmq_members as members
import rocketmq_remoting as remoting
import rocketmq_retention_drift as retention
import rocketmq_users as users
from rocketmq_fixes import fix_all
from rocketmq_offsets import FROM_FIRST_MESSAGE, start_queues
from rocketmq_retention import HOURS

CLUSTER, Trouble = remoting.CLUSTER, remoting.Trouble
DECLARED = json.load(open('/etc/rocketmq/declared.json'))
RETENTION, DURABILITY = DECLARED.get('retention', {}), DECLARED.get('durability', {})
# The password of a new user arrives at this host's turn in the roll-out.
USERS = [user for user in DECLARED['users'] if os.path.exists(remoting.SECRETS + user['secret'])]
TOPIC_NAMES = [topic['name'] for topic in DECLARED['topics']]
GROUP_NAMES = {group['name'] for group in DECLARED['consumerGroups']}

TOPICS, GROUPS, PROVIDE_TOPICS, PROVIDE_GROUPS, SEND = 21, 201, 18, 225, 10
# Each deploy writes once to this topic.
PROBE = {'name': remoting.PROBE, 'type': 'NORMAL', 'readQueues': 1, 'writeQueues': 1, 'permission': 6}
# The proxies tell each other of their consumers through this group.
# Without it, remoting consumers at different proxies do not know each other, and each gets all messages.
PROXIES = {'name': 'CID_DefaultHeartBeatSyncerTopic'}
# Settings of a topic that no broker has yet.
NEW_TOPIC = {'readQueueNums': 8, 'writeQueueNums': 8, 'perm': 6}
# A slave may copy its master's former entries over ours.
ATTEMPTS = 3
# A proxy knows a user and its rights for this long; see `userCacheExpiredSeconds`.
CACHE_SECONDS = 12

def attributes_of(entry):
  return entry.get('attributes') or {}

def type_of(topic):
  return attributes_of(topic).get('message.type', 'NORMAL')

def wanted_topic(topic, address, holder, held):
  """Puts the options that the code names over the settings that the broker `holder` has for the topic."""
  group, holding_group = remoting.group_of(address), remoting.group_of(holder)
  wanted = dict(fifo.unrestrict(held, holding_group) or topic.get('new', NEW_TOPIC), topicName=topic['name'])
  if 'writeQueues' in topic:
    wanted['writeQueueNums'] = topic['writeQueues']
    # Queues that take no new messages may still hold old ones.
    wanted['readQueueNums'] = max(topic['readQueues'], held.get('readQueueNums', 0))
  if 'permission' in topic:
    wanted['perm'] = topic['permission']
  if topic.get('type', type_of(held)) != type_of(held):
    wanted['order'] = topic['type'] == 'FIFO'
    wanted['attributes'] = {**attributes_of(held), 'message.type': topic['type']}
  return fifo.restrict(wanted, group, held if holding_group == group else {})

def wanted_group(group, _address, _holder, held):
  """Puts the options that the code names over the settings of an existing consumer group."""
  names = {'name': 'groupName', 'ordered': 'consumeMessageOrderly', 'retries': 'retryMaxTimes'}
  wanted = {**held, **{names[option]: group[option] for option in names if option in group}}
  if 'fifoTopics' in group and 'ordered' not in group:
    wanted['consumeMessageOrderly'] = True
  if group['name'] in GROUP_NAMES:
    wanted['groupSysFlag'] = held.get('groupSysFlag', 0) | FROM_FIRST_MESSAGE
  return wanted

def as_request(wanted, held):
  """Names only new attributes. A broker keeps the others, and refuses some even with their own values."""
  added = {name: value for name, value in attributes_of(wanted).items() if name not in attributes_of(held)}
  # A broker drops a whole request if one of its topics equals an existing one. The type prevents that.
  if 'topicName' in wanted:
    added['message.type'] = type_of(wanted)
  return {**wanted, 'attributes': {'+' + name: value for name, value in added.items()}}

def changes(declared, wanted, address, tables):
  """Lists what a broker lacks. What it does not have at all, it gets as another has it, preferably of its group."""
  own, holders = tables[address], [address, *remoting.members(remoting.group_of(address)).values(), *tables]
  for each in declared:
    name = each['name']
    holder = next((holder for holder in holders if name in tables.get(holder, {})), address)
    its = wanted(each, address, holder, tables[holder].get(name, {}))
    if its != own.get(name):
      yield as_request(its, own.get(name, {}))

def provide_all(brokers, declared, wanted, read, table, write, listed):
  """
  Writes to each broker in one request, since a broker saves and announces all entries after each.
  Reads again until all have everything. Slaves count too, since they copy their master only once a minute.
  Returns the table of each broker.
  """
  for attempt in range(ATTEMPTS + 1):
    tables = dict(zip(brokers, side_by_side(lambda address: remoting.command(address, read, {})[table], brokers)))
    lacking = {address: list(changes(declared, wanted, address, tables)) for address in brokers}
    behind = [address for address in brokers if lacking[address]]
    if not behind:
      return tables
    if attempt < ATTEMPTS:
      side_by_side(lambda address: remoting.command(address, write, {}, {listed: lacking[address]}), behind)
  first = lacking[behind[0]][0]
  name = first.get('topicName') or first['groupName']
  raise Trouble('%s does not keep %s as declared: see its log' % (behind[0], name))

def provide_topics(brokers: list[str], declared: list[remoting.Told]) -> dict[str, remoting.Told]:
  start_queues(brokers, DECLARED['topics'])
  return provide_all(brokers, declared, wanted_topic, TOPICS, 'topicConfigTable', PROVIDE_TOPICS, 'topicConfigList')

def convert_fifo_topics(tables: conversion.Tables) -> None:
  others = [address for address in tables if remoting.group_of(address) != fifo.FIRST_GROUP]
  def change(names, edit):
    provide_all(others, [{'name': name} for name in names], lambda _topic, _address, _holder, held: edit(held),
      TOPICS, 'topicConfigTable', PROVIDE_TOPICS, 'topicConfigList')
  ledger.tell(conversion.convert(conversion.list_spread(TOPIC_NAMES, tables), DECLARED['consumerGroups'], change))

def provide_groups(brokers: list[str], declared: list[remoting.Told]) -> None:
  provide_all(brokers, declared, wanted_group, GROUPS, 'subscriptionGroupTable', PROVIDE_GROUPS, 'groupConfigList')

def side_by_side(work, addresses):
  with ThreadPoolExecutor(len(addresses)) as pool:
    return list(pool.map(work, addresses))

def spread_masters():
  """Moves a master only off a host that leads two groups, since clients must wait for a new master."""
  masters = dict((group, remoting.master_of(group)) for group in CLUSTER['groups'])
  for group in CLUSTER['groups']:
    first = next(iter(remoting.members(group).values()))
    busy = [remoting.host_of(address) for other, address in masters.items() if other != group]
    if remoting.host_of(masters[group]) not in busy or remoting.host_of(first) in busy:
      continue
    remoting.configure(remoting.hand_over(group, first), 'brokerPermission=6')
    masters[group] = first
    print('%s is led by %s now' % (group, remoting.host_of(first)))

def has_full_disk(address: str) -> bool:
  """Whether the watcher of any replica's disk has stopped the writes of this master."""
  stop = re.search(rb'(?m)^startAcceptSendRequestTimeStamp=(\d+)', remoting.read_settings(address))
  return bool(stop and int(stop[1]) > time.time() * 1000)

def send_probe(group):
  address = remoting.master_of(group)
  now = int(time.time() * 1000)
  header, _ = remoting.ask(address, SEND, {'producerGroup': PROBE['name'], 'topic': PROBE['name'], 'defaultTopic': 'TBW102',
    'defaultTopicQueueNums': 1, 'queueId': 0, 'sysFlag': 0, 'bornTimestamp': now, 'flag': 0, 'reconsumeTimes': 0, 'unitMode': 'false',
    'batch': 'false', 'maxReconsumeTimes': 0, 'properties': ''}, b'deployed', signed=True, seconds=10)
  # The end of a deploy reports a full disk.
  if remoting.reason(header) and not has_full_disk(address):
    raise Trouble('%s does not take a message: %s' % (group, remoting.reason(header)))
  return True

def topics():
  """Lists declared, retry and dead-letter topics. Clients ask for their routes before they are used."""
  one_queue = dict(NEW_TOPIC, readQueueNums=1, writeQueueNums=1)
  of_groups = [{'name': kind + group['name'], 'new': one_queue}
    for group in DECLARED['consumerGroups'] for kind in ('%RETRY%', '%DLQ%')]
  return list(dict((topic['name'], topic) for topic in of_groups + [PROBE] + DECLARED['topics']).values())

def provide(address, inner):
  # A broker that was about to leave, alone or with its host, takes messages again.
  remoting.configure(address, 'brokerPermission=6')
  users.forget_former_inner_users(address, inner)

def provide_users(brokers: list[str], entries: set[ledger.Entry]) -> bool:
  """Returns whether a user has changed that the proxies may have in their caches."""
  side_by_side(lambda address: rocketmq_ledger.enter(address, entries), brokers)
  return declared_users.provide(brokers, USERS, [user['name'] for user in DECLARED['users']])

def provide_only_users(brokers: list[str]) -> None:
  if provide_users(brokers, {entry for entry in rocketmq_ledger.entries_of(DECLARED) if entry.kind == 'user'}):
    time.sleep(CACHE_SECONDS)

def provide_members(brokers: list[str]) -> None:
  """The members come first, since a broker's role depends on what the controllers know."""
  ledger.tell(fix_all(members.compare(brokers)))
  members.forget_former_ids()
  settings = list(durability.compare(brokers, DURABILITY))
  ledger.tell(fix_all(settings))
  if settings:
    members.await_routes()

def provide_retention(address: str) -> None:
  """A restart applies a changed retention too, but has to wait while another host is unhealthy."""
  hours, recorded = RETENTION.get(HOURS, 'unset'), rocketmq_ledger.read_hours(address)
  deployed = {**RETENTION, HOURS: next(iter(recorded))} if recorded and hours not in recorded else None
  ledger.tell(retention.apply(address, RETENTION, deployed))
  rocketmq_ledger.record_hours(address, hours)

def complete():
  departure.end_previous_command()
  inner = remoting.take_password()
  brokers, entries = remoting.brokers(), rocketmq_ledger.entries_of(DECLARED)
  if drift_lines.read_only_users():
    return provide_only_users(brokers)
  ledger.tell(inner_user.restore(brokers, USERS))
  departure.forget_emptied(brokers)
  provide_members(brokers)
  if CLUSTER['controllers']:
    spread_masters()
  entered = rocketmq_ledger.read(brokers)
  side_by_side(lambda address: provide(address, inner), brokers)
  is_cached = provide_users(brokers, entered | entries)
  for address in brokers:
    provide_retention(address)
  tables = provide_topics(brokers, topics())
  provide_groups(brokers, [PROXIES] + [{'name': name} for name in remoting.groups_of_masters()] + DECLARED['consumerGroups'])
  # A topic or a consumer group may have reached a broker only now.
  start_queues(brokers, DECLARED['topics'])
  left = list(ledger.left(entered, entries))
  for entry in left:
    if entry.policy == ledger.DELETE:
      rocketmq_ledger.remove(entry, entries)
  ledger.tell('removed user ' + entry.name if entry.kind == 'user' else entry.farewell() for entry in left)
  convert_fifo_topics(tables)
  if is_cached or any(entry.kind == 'user' for entry in left):
    time.sleep(CACHE_SECONDS)
  side_by_side(lambda address: rocketmq_ledger.strike_others(address, entries), brokers)
  for group in CLUSTER['groups']:
    # A broker notices only after some seconds that a full disk has room again.
    remoting.until(30, '%s takes a message' % group, lambda: send_probe(group))

def answers(address: str) -> bool:
  try:
    return bool(remoting.ask(address, remoting.HA_STATUS, signed=True))
  except OSError:
    return False

def list_running() -> list[str]:
  brokers = remoting.brokers()
  running = [address for address, runs in zip(brokers, side_by_side(answers, brokers)) if runs]
  if not running:
    raise Trouble('no broker answers', 69)
  return running

def apply_degraded() -> None:
  """Includes the running brokers of unhealthy hosts, since proxies authenticate clients at any broker."""
  brokers, entries = list_running(), rocketmq_ledger.entries_of(DECLARED)
  if drift_lines.read_only_users():
    return provide_only_users(brokers)
  ledger.tell(inner_user.restore(brokers, USERS))
  if not any(remoting.topic_on(address, PROBE['name']) for address in brokers):
    return
  # Durability settings stay, since a lower one may be what lets a group work without its missing replica.
  ledger.tell(fix_all(durability.find_missing_servers(brokers)))
  ledger.tell(fix_all(members.find_forgotten(brokers, members.read_records())))
  entered = rocketmq_ledger.read(brokers)
  before = list_differences(brokers)
  is_cached = provide_users(brokers, entered | entries)
  # Their entries stay, so that the next complete deploy removes them from the other brokers too.
  removed = [entry.name for entry in ledger.left(entered, entries) if entry.kind == 'user']
  for address in brokers:
    provide_retention(address)
    for name in removed:
      users.remove(address, name)
  for declared, read, table, provide_each in [
      (DECLARED['topics'], TOPICS, 'topicConfigTable', provide_topics),
      (DECLARED['consumerGroups'], GROUPS, 'subscriptionGroupTable', provide_groups)]:
    existing = {name for address in brokers for name in remoting.command(address, read, {})[table]}
    provide_each(brokers, [each for each in declared if each['name'] in existing])
  after = set(list_differences(brokers))
  ledger.tell(['removed user ' + name for name in removed]
    + ['fixed: ' + line for line in before if line not in after and not line.startswith('password\t')])
  if is_cached or removed:
    time.sleep(CACHE_SECONDS)

def list_differences(brokers: list[str]) -> list[str]:
  return declared_users.compare(brokers, USERS)[1] + [line for address in brokers for line in differences(address)]

def differences(address):
  for kind, declared, wanted, code, table in [
      ('topic', DECLARED['topics'], wanted_topic, TOPICS, 'topicConfigTable'),
      ('consumer group', DECLARED['consumerGroups'], wanted_group, GROUPS, 'subscriptionGroupTable')]:
    own = remoting.command(address, code, {})[table]
    for each in declared:
      held = own.get(each['name'])
      if held is None:
        yield '%s %s is missing' % (kind, each['name'])
        continue
      for field, value in wanted(each, address, address, held).items():
        if held.get(field) != value:
          yield '%s of %s %s is %s, but the code declares %s' % (
            field, kind, each['name'], json.dumps(held.get(field)), json.dumps(value))

def drift():
  """Leaves a broker that is down to the status of its host."""
  running, all_kept = list_running(), []
  rejecting = inner_user.compare(running, USERS)
  brokers = [address for address in running if address not in rejecting]
  locked, lines = declared_users.compare(brokers, USERS)
  name_servers = CLUSTER['nameServers']
  down = [host for host, runs in zip(name_servers, side_by_side(remoting.listens, name_servers.values())) if not runs]
  of_servers = [*members.compare(brokers, down), *durability.compare(brokers, DURABILITY, down)]
  lines = [*rejecting.values(), *(each.line for each in of_servers), *lines]
  for address in brokers:
    kept, differing = retention.compare(address, RETENTION)
    lines += [*differences(address), *retention.describe_differing(address, differing, RETENTION)]
    all_kept += retention.describe_kept(address, kept, RETENTION)
  tables = {address: remoting.command(address, TOPICS, {})['topicConfigTable'] for address in brokers}
  ledger.tell([*lines, *map(conversion.describe_spread, conversion.list_spread(TOPIC_NAMES, tables))])
  drift_lines.print_kept(all_kept)
  for line in locked:
    print(line)

ACTIONS = {'': complete, 'degraded': apply_degraded, 'drift': drift}
remoting.main(ACTIONS[''.join(sys.argv[1:2])])
