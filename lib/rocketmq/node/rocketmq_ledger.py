#!/usr/bin/env python3
# Keeps the record of managed objects on every broker, and deletes what was removed from the code.
# The entries are deny rules of a user whose password nobody knows.
# Brokers require authentication for these rules, and copy them to a new disk. A name server does neither.
import json
import secrets
from collections.abc import Iterable
from pathlib import Path

import ledger
import rocketmq_remoting as remoting
import rocketmq_users as users
from ledger import DELETE, RETAIN, Entry
from rocketmq_access import Rules
from rocketmq_remoting import CLUSTER, Told, command

OWNER = 'cdktf-brokers-ledger'
# The kinds of entries that describe no managed object.
RETENTION, FINGERPRINT, EMPTIED = 'retention', 'fingerprint', 'emptied'
DECLARED = Path('/etc/rocketmq/declared.json')
# The declarations of a release that kept no such record; see `rocketmq-migrate`.
PREVIOUS = Path('/var/lib/rocketmq/former-declared.json')
DELETE_GROUP, DELETE_TOPIC, DELETE_ROUTE = 207, 215, 216

def entries_of(declared: Told) -> set[Entry]:
  return ({Entry(DELETE, 'user', user['name']) for user in declared['users']}
    | ledger.entries_of('topic', declared['topics'])
    | ledger.entries_of('consumer-group', declared['consumerGroups']))

def parse(rules: Rules) -> set[Entry]:
  return {Entry.of(resource.removeprefix('Topic:')) for resource in rules}

def read_all(address: str) -> set[Entry]:
  return parse(users.rules_on(address, OWNER))

def entries_on(address: str) -> set[Entry]:
  return {entry for entry in read_all(address) if entry.kind not in (RETENTION, FINGERPRINT, EMPTIED)}

def read_hours(address: str) -> set[str]:
  """Returns the retention of the last deploy that reached a broker. A killed deploy may leave two."""
  return {entry.name for entry in read_all(address) if entry.kind == RETENTION}

def record_hours(address: str, hours: str) -> None:
  enter(address, {Entry(RETAIN, RETENTION, hours)})
  strike(address, {Entry(RETAIN, RETENTION, each) for each in read_hours(address) - {hours}})

def read(addresses: Iterable[str]) -> set[Entry]:
  """Joins the entries of all brokers, since a killed deploy may have reached only some."""
  if entries := {entry for address in addresses for entry in entries_on(address)}:
    return entries
  previous = remoting.text_if_any(PREVIOUS)
  return {entry if entry.kind == 'user' else entry._replace(policy=RETAIN)
    for entry in (entries_of(json.loads(previous)) if previous else [])}

def enter(address: str, entries: set[Entry]) -> None:
  if not remoting.found(address, remoting.GET_USER, {'username': OWNER}):
    remoting.provide_user(address, OWNER, secrets.token_hex(24), 'Normal')
  rules: Rules = {f'Topic:{entry}': (['Get'], 'Deny', []) for entry in entries}
  users.add_rules(address, OWNER, rules, users.rules_on(address, OWNER))

def strike(address: str, entries: set[Entry]) -> None:
  """Removes `delete` entries first, so that one never outlives a `retain` entry that overrules it."""
  users.drop_rules(address, OWNER, [f'Topic:{entry}' for entry in sorted(entries)])

def strike_others(address: str, entries: set[Entry]) -> None:
  strike(address, entries_on(address) - entries)

def remove(entry: Entry, declared: set[Entry]) -> None:
  """Begins with the masters, since a slave copies its master's topics and groups."""
  masters = [remoting.master_of(group) for group in CLUSTER['groups']]
  topics = {'topic': [entry.name], 'consumer-group': ['%RETRY%' + entry.name, '%DLQ%' + entry.name]}
  staying = {each.name for each in declared if each.kind == 'topic'}
  names = [name for name in topics.get(entry.kind, []) if name not in staying]
  for address in dict.fromkeys(masters + remoting.brokers()):
    if entry.kind == 'user':
      users.remove(address, entry.name)
    if entry.kind == 'consumer-group':
      command(address, DELETE_GROUP, {'groupName': entry.name, 'cleanOffset': 'true'})
    for name in names:
      command(address, DELETE_TOPIC, {'topic': name})
  for address in CLUSTER['nameServers'].values():
    for name in names:
      remoting.told(address, DELETE_ROUTE, {'topic': name, 'clusterName': CLUSTER['name']})
