#!/usr/bin/env python3
# Completes a cluster once all its servers run. Creates users, rules, topics and consumer groups on every
# broker. Spreads the masters over the hosts, and sends a message through each group. Runs on one host.
# Running it twice changes nothing.
import json, sys, time
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

CLUSTER, Trouble = remoting.CLUSTER, remoting.Trouble
DECLARED = json.load(open('/etc/rocketmq/declared.json'))

TOPICS, GROUPS, PROVIDE_TOPICS, PROVIDE_GROUPS, SEND = 21, 201, 18, 225, 10
DELETE_USER, USERS = 3003, 3005
CREATE_ACL, UPDATE_ACL, DELETE_ACL, GET_ACL = 3006, 3007, 3008, 3009
# Each deploy writes once to this topic.
PROBE = {'name': remoting.PROBE, 'type': 'NORMAL', 'readQueues': 1, 'writeQueues': 1, 'permission': 6}
# The proxies tell each other of their consumers through this group.
# Without it, remoting consumers at different proxies do not know each other, and each gets all messages.
PROXIES = {'name': 'CID_DefaultHeartBeatSyncerTopic'}
# Settings of a topic that no broker has yet.
NEW_TOPIC = {'readQueueNums': 8, 'writeQueueNums': 8, 'perm': 6}
# A slave may copy its master's former entries over ours.
ATTEMPTS = 3

def provide_rules(address, user):
  subject = 'User:' + user['name']
  rules = [dict(rule, sourceIps=[], decision='Allow') for rule in user['rules']]
  known = remoting.found(address, GET_ACL, {'subject': subject}) or {}
  entries = [entry for policy in known.get('policies') or [] for entry in policy.get('entries') or []]
  held = dict((entry['resource'], sorted(entry['actions'])) for entry in entries)
  wanted = dict((rule['resource'], sorted(rule['actions'])) for rule in rules)
  if held == wanted:
    return
  acl = {'subject': subject, 'policies': [{'policyType': 'Custom', 'entries': rules}]}
  if rules:
    remoting.command(address, UPDATE_ACL if entries else CREATE_ACL, {'subject': subject}, acl)
  for resource in held:
    if resource not in wanted:
      remoting.command(address, DELETE_ACL, {'subject': subject, 'policyType': 'Custom', 'resource': resource})

def forget_former_users(address, inner):
  """Deletes the servers' former inner users. All servers sign as `inner` by now."""
  for user in remoting.found(address, USERS, {'filter': 'inner-'}) or []:
    if user['username'].startswith('inner-') and user['username'] != inner:
      remoting.command(address, DELETE_USER, {'username': user['username']})

def attributes_of(entry):
  return entry.get('attributes') or {}

def type_of(topic):
  return attributes_of(topic).get('message.type', 'NORMAL')

def wanted_topic(topic, held):
  """Puts the options that the code names over the settings of an existing topic."""
  wanted = dict(held or topic.get('new', NEW_TOPIC), topicName=topic['name'])
  if 'writeQueues' in topic:
    wanted['writeQueueNums'] = topic['writeQueues']
    # Queues that take no new messages may still hold old ones.
    wanted['readQueueNums'] = max(topic['readQueues'], held.get('readQueueNums', 0))
  if 'permission' in topic:
    wanted['perm'] = topic['permission']
  if topic.get('type', type_of(held)) != type_of(held):
    wanted['order'] = topic['type'] == 'FIFO'
    wanted['attributes'] = {**attributes_of(held), 'message.type': topic['type']}
  return wanted

def wanted_group(group, held):
  """Puts the options that the code names over the settings of an existing consumer group."""
  names = {'name': 'groupName', 'ordered': 'consumeMessageOrderly', 'retries': 'retryMaxTimes'}
  return {**held, **{names[option]: value for option, value in group.items()}}

def as_request(wanted, held):
  """Names only new attributes. A broker keeps the others, and refuses some even with their own values."""
  added = {name: value for name, value in attributes_of(wanted).items() if name not in attributes_of(held)}
  # A broker drops a whole request if one of its topics equals an existing one. The type prevents that.
  if 'topicName' in wanted:
    added['message.type'] = type_of(wanted)
  return {**wanted, 'attributes': {'+' + name: value for name, value in added.items()}}

def changes(declared, wanted, own, tables):
  """Lists what the table `own` lacks. What it does not have at all, it gets as another broker has it."""
  for each in declared:
    name = each['name']
    its = wanted(each, next((table[name] for table in [own, *tables] if name in table), {}))
    if its != own.get(name):
      yield as_request(its, own.get(name, {}))

def provide_all(declared, wanted, read, table, write, listed):
  """
  Writes to each broker in one request, since a broker saves and announces all entries after each.
  Reads again until all have everything. Slaves count too, since they copy their master only once a minute.
  """
  brokers = remoting.brokers()
  for attempt in range(ATTEMPTS + 1):
    tables = side_by_side(lambda address: remoting.command(address, read, {})[table], brokers)
    lacking = {address: list(changes(declared, wanted, own, tables)) for address, own in zip(brokers, tables)}
    behind = [address for address in brokers if lacking[address]]
    if not behind:
      return
    if attempt < ATTEMPTS:
      side_by_side(lambda address: remoting.command(address, write, {}, {listed: lacking[address]}), behind)
  first = lacking[behind[0]][0]
  name = first.get('topicName') or first['groupName']
  raise Trouble('%s does not keep %s as declared: see its log' % (behind[0], name))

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

def send_probe(group):
  address = remoting.master_of(group)
  now = int(time.time() * 1000)
  header, _ = remoting.ask(address, SEND, {'producerGroup': PROBE['name'], 'topic': PROBE['name'], 'defaultTopic': 'TBW102',
    'defaultTopicQueueNums': 1, 'queueId': 0, 'sysFlag': 0, 'bornTimestamp': now, 'flag': 0, 'reconsumeTimes': 0, 'unitMode': 'false',
    'batch': 'false', 'maxReconsumeTimes': 0, 'properties': ''}, b'deployed', signed=True, seconds=10)
  if remoting.reason(header):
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
  forget_former_users(address, inner)
  for user in DECLARED['users']:
    remoting.provide_user(address, user['name'], remoting.secret(user['secret']), user['kind'])
    if user['kind'] != 'Super':
      provide_rules(address, user)

def complete():
  inner = remoting.take_password()
  if CLUSTER['controllers']:
    spread_masters()
  side_by_side(lambda address: provide(address, inner), remoting.brokers())
  provide_all(topics(), wanted_topic, TOPICS, 'topicConfigTable', PROVIDE_TOPICS, 'topicConfigList')
  groups = [PROXIES] + DECLARED['consumerGroups']
  provide_all(groups, wanted_group, GROUPS, 'subscriptionGroupTable', PROVIDE_GROUPS, 'groupConfigList')
  for group in CLUSTER['groups']:
    # A broker notices only after some seconds that a full disk has room again.
    remoting.until(30, '%s takes a message' % group, lambda: send_probe(group))

remoting.main(complete)
