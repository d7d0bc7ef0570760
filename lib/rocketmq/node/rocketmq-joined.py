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

TOPICS, PROVIDE_TOPICS, PROVIDE_GROUPS, SEND = 21, 18, 225, 10
DELETE_USER, USERS = 3003, 3005
CREATE_ACL, UPDATE_ACL, DELETE_ACL, GET_ACL = 3006, 3007, 3008, 3009
# Each deploy writes once to this topic.
PROBE = {'name': remoting.PROBE, 'type': 'NORMAL', 'readQueues': 1, 'writeQueues': 1, 'permission': 6}
# The proxies tell each other of their consumers through this group.
# Without it, remoting consumers at different proxies do not know each other, and each gets all messages.
PROXIES = {'name': 'CID_DefaultHeartBeatSyncerTopic', 'ordered': False, 'retries': 16}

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

def provide_topics(address, topics):
  """Updates all topics in one request, since a broker saves and announces all topics after each."""
  known = remoting.command(address, TOPICS, {})['topicConfigTable']
  changed = []
  for topic in topics:
    its = known.get(topic['name'], {})
    # Queues that take no new messages may still hold old ones.
    read_queues = max(topic['readQueues'], its.get('readQueueNums', 0))
    held = (its.get('readQueueNums'), its.get('writeQueueNums'), its.get('perm'), (its.get('attributes') or {}).get('message.type', 'NORMAL'))
    if held != (read_queues, topic['writeQueues'], topic['permission'], topic['type']):
      changed.append({'topicName': topic['name'], 'readQueueNums': read_queues, 'writeQueueNums': topic['writeQueues'],
        'perm': topic['permission'], 'order': topic['type'] == 'FIFO', 'attributes': {'+message.type': topic['type']}})
  if changed:
    remoting.command(address, PROVIDE_TOPICS, {}, {'topicConfigList': changed})

def provide_groups(address, groups):
  remoting.command(address, PROVIDE_GROUPS, {}, {'groupConfigList': [{'groupName': group['name'], 'consumeEnable': True,
    'consumeFromMinEnable': True, 'consumeBroadcastEnable': True, 'consumeMessageOrderly': group['ordered'], 'retryQueueNums': 1,
    'retryMaxTimes': group['retries'], 'brokerId': 0, 'whichBrokerWhenConsumeSlowly': 1, 'notifyConsumerIdsChangedEnable': True}
    for group in groups]})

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

def topics():
  """Lists declared, retry and dead-letter topics. Clients ask for their routes before they are used."""
  of_groups = [dict(PROBE, name=kind + group['name']) for group in DECLARED['consumerGroups'] for kind in ('%RETRY%', '%DLQ%')]
  return list(dict((topic['name'], topic) for topic in of_groups + [PROBE] + DECLARED['topics']).values())

def provide(address, inner):
  # A broker that was about to leave, alone or with its host, takes messages again.
  remoting.configure(address, 'brokerPermission=6')
  forget_former_users(address, inner)
  for user in DECLARED['users']:
    remoting.provide_user(address, user['name'], remoting.secret(user['secret']), user['kind'])
    if user['kind'] != 'Super':
      provide_rules(address, user)
  # A slave copies them only once a minute. If it took over sooner, it could not deliver its messages.
  provide_topics(address, topics())
  provide_groups(address, [PROXIES] + DECLARED['consumerGroups'])

def complete():
  inner = remoting.take_password()
  if CLUSTER['controllers']:
    spread_masters()
  brokers = [address for group in CLUSTER['groups'] for address in remoting.members(group).values()]
  with ThreadPoolExecutor(len(brokers)) as side_by_side:
    list(side_by_side.map(lambda address: provide(address, inner), brokers))
  for group in CLUSTER['groups']:
    send_probe(group)

remoting.main(complete)
