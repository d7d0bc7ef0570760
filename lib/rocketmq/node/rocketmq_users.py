#!/usr/bin/env python3
# Reads, creates and removes the users and ACLs of a broker.
from collections.abc import Iterable

import rocketmq_remoting as remoting
from rocketmq_access import Access, Rules
from rocketmq_remoting import Told, command, found

DELETE_USER, USERS = 3003, 3005
CREATE_ACL, UPDATE_ACL, DELETE_ACL, GET_ACL, ACLS = 3006, 3007, 3008, 3009, 3010

def parse_rules(acl: Told) -> Rules:
  return {entry['resource']: (sorted(entry['actions']), entry['decision'], entry.get('sourceIps') or [])
    for policy in acl.get('policies') or [] if policy['policyType'] == 'Custom'
    for entry in policy.get('entries') or []}

def rules_on(address: str, name: str) -> Rules:
  # A broker rejects this request for a user that it does not have.
  if not found(address, remoting.GET_USER, {'username': name}):
    return {}
  return parse_rules(found(address, GET_ACL, {'subject': 'User:' + name}) or {})

def read_all(address: str) -> dict[str, Access]:
  """Reads the ACLs first. They have a user's fingerprint only once a deploy has created that user."""
  rules = {acl['subject']: parse_rules(acl) for acl in found(address, ACLS, {}) or []}
  return {user['username']: Access(user['password'], user['userType'], user['userStatus'],
    {} if user['userType'] == 'Super' else rules.get('User:' + user['username'], {}))
    for user in found(address, USERS, {}) or []}

def add_rules(address: str, name: str, rules: Rules, held: Rules) -> None:
  entries = [{'resource': resource, 'actions': rule[0], 'decision': rule[1], 'sourceIps': rule[2]}
    for resource, rule in rules.items() if held.get(resource) != rule]
  subject = {'subject': 'User:' + name}
  if entries:
    acl = {**subject, 'policies': [{'policyType': 'Custom', 'entries': entries}]}
    command(address, UPDATE_ACL if held else CREATE_ACL, subject, acl)

def drop_rules(address: str, name: str, resources: Iterable[str]) -> None:
  for resource in resources:
    command(address, DELETE_ACL, {'subject': 'User:' + name, 'policyType': 'Custom', 'resource': resource})

def provide(address: str, name: str, access: Access | None) -> None:
  """Gives a user exactly this access."""
  if access is None:
    return remove(address, name)
  remoting.provide_user(address, name, access.password, access.kind, access.status)
  if access.kind != 'Super':
    held = rules_on(address, name)
    add_rules(address, name, access.rules, held)
    drop_rules(address, name, held.keys() - access.rules.keys())

def remove(address: str, name: str) -> None:
  """A broker removes the user's rules too."""
  if found(address, remoting.GET_USER, {'username': name}):
    command(address, DELETE_USER, {'username': name})

def forget_former_inner_users(address: str, inner: str) -> None:
  """All servers sign as `inner` by now."""
  for user in found(address, USERS, {'filter': 'inner-'}) or []:
    if user['username'].startswith('inner-') and user['username'] != inner:
      remove(address, user['username'])
