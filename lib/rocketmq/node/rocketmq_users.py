#!/usr/bin/env python3
# Compares the declared users and their ACLs with those of a broker, and creates or removes them.
from collections.abc import Iterable, Iterator

import rocketmq_remoting as remoting
from drift_lines import format_password
from rocketmq_remoting import Told, command, found

DELETE_USER, USERS = 3003, 3005
CREATE_ACL, UPDATE_ACL, DELETE_ACL, GET_ACL = 3006, 3007, 3008, 3009
# Has the actions, the decision and the source addresses for each resource.
Rules = dict[str, tuple[list[str], str, list[str]]]

def rules_on(address: str, name: str) -> Rules:
  # A broker rejects this request for a user that it does not have.
  if not found(address, remoting.GET_USER, {'username': name}):
    return {}
  known = found(address, GET_ACL, {'subject': 'User:' + name}) or {}
  return {entry['resource']: (sorted(entry['actions']), entry['decision'], entry.get('sourceIps') or [])
    for policy in known.get('policies') or [] if policy['policyType'] == 'Custom'
    for entry in policy.get('entries') or []}

def rules_of(user: Told) -> Rules:
  return {rule['resource']: (sorted(rule['actions']), 'Allow', []) for rule in user['rules']}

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

def provide(address: str, user: Told) -> bool:
  """Creates or updates a declared user. Returns whether the user has lost a permission."""
  remoting.provide_user(address, user['name'], remoting.secret(user['secret']), user['kind'])
  if user['kind'] == 'Super':
    return False
  held, wanted = rules_on(address, user['name']), rules_of(user)
  add_rules(address, user['name'], wanted, held)
  drop_rules(address, user['name'], held.keys() - wanted.keys())
  return any(resource not in wanted or set(rule[0]) - set(wanted[resource][0])
    for resource, rule in held.items())

def remove(address: str, name: str) -> None:
  """A broker removes the user's rules too."""
  if found(address, remoting.GET_USER, {'username': name}):
    command(address, DELETE_USER, {'username': name})

def forget_former_inner_users(address: str, inner: str) -> None:
  """All servers sign as `inner` by now."""
  for user in found(address, USERS, {'filter': 'inner-'}) or []:
    if user['username'].startswith('inner-') and user['username'] != inner:
      remove(address, user['username'])

def find_changed_password(address: str, user: Told) -> Iterator[str]:
  known = found(address, remoting.GET_USER, {'username': user['name']})
  if known and known.get('password') != remoting.secret(user['secret']):
    yield format_password(user['name'])

def format_rule(actions: list[str], decision: str, sources: list[str]) -> str:
  return f'{decision} {",".join(actions)}' + (f' from {",".join(sources)}' if sources else '')

def differences(address: str, user: Told) -> Iterator[str]:
  name = user['name']
  known = found(address, remoting.GET_USER, {'username': name})
  if known is None:
    yield f'user {name} is missing'
    return
  yield from find_changed_password(address, user)
  for field, value in ('userType', user['kind']), ('userStatus', 'enable'):
    if known.get(field) != value:
      yield f'{field} of user {name} is {known.get(field)}, but the code declares {value}'
  held, rules = rules_on(address, name), rules_of(user)
  for resource in [] if user['kind'] == 'Super' else sorted(held | rules):
    if held.get(resource) != rules.get(resource):
      how = 'is not declared' if resource in held else 'is missing'
      if resource in held and resource in rules:
        how = f'is {format_rule(*held[resource])}, but the code declares {format_rule(*rules[resource])}'
      yield f'permission of user {name} on {resource} {how}'
