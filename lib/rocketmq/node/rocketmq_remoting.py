#!/usr/bin/env python3
# Speaks RocketMQ's remoting protocol for the other scripts.
# A request takes milliseconds, whereas RocketMQ's own tool starts a JVM.
import base64
import hashlib
import hmac
import json
import os
import re
import socket
import struct
import sys
import time
from collections.abc import Callable, Collection
from pathlib import Path
from typing import Any

# An object in a request or an answer.
Told = dict[str, Any]
# Whether a request is signed as the inter-node user, or else another user's name and password.
Signed = bool | tuple[str, str]

CLUSTER_INFO, CONTROLLER_INFO, IN_SYNC, ELECT = 106, 1005, 1006, 1002
CONFIGURE, RUNTIME, DELAYED, HA_STATUS, EPOCHS = 25, 28, 45, 907, 1007
TOPIC_BOUNDS = 202
CREATE_USER, UPDATE_USER, GET_USER = 3001, 3002, 3004
TOPIC, PROVIDE_TOPIC, SETTINGS = 351, 17, 26
# Codes of answers.
BUSY, NO_PERMISSION, NO_SUCH_TOPIC = 2, 16, 17
SECRETS = '/etc/brokers/secrets/'
# The password that this container signs with; see `take_password`.
OWN_PASSWORD = '/var/lib/rocketmq/inner-password'
# Topic that a deploy writes to.
PROBE = 'cdktf-brokers-probe'
CLUSTER: Told = json.loads(Path('/etc/rocketmq/cluster.json').read_text())
HOST = os.environ.get('HOST_NAME', '')
# Why the server in this container does not run yet.
REASON = Path('/run/rocketmq/reason')
CAUSE = REASON.with_name('cause')
# Holds a message while a broker's disk is too full for writes.
FULL = Path('/run/rocketmq/full')
NODE = '/opt/brokers/bin/rocketmq-node'

class Trouble(Exception):
  """A failure with a message for the user. `code` is the exit code, and `status` advises by `cause`."""
  def __init__(self, sentence: str, code: int = 1, cause: str = ''):
    super().__init__(sentence)
    self.code, self.cause = code, cause

class Refusal(Trouble):
  """An error response of a server. `answer` is its response code."""
  def __init__(self, address: str, header: Told):
    super().__init__(f'{address} rejects the request: {reason(header)}')
    self.answer = header['code']

def text_of(path: str) -> str:
  return Path(path).read_text()

def text_if_any(path: Path) -> str:
  try:
    return path.read_text()
  except FileNotFoundError:
    return ''

def secret(name: str) -> str:
  return text_of(SECRETS + name)

def inner_user(password: str) -> str:
  """Names the inter-node user after its password, so that old and new both work while servers restart."""
  return 'inner-' + hashlib.sha256(password.encode()).hexdigest()[:8]

def frame(code: int, fields: Told, body: bytes = b'', signed: Signed = False) -> bytes:
  fields = {name: str(value) for name, value in fields.items()}
  if signed:
    password = text_of(OWN_PASSWORD) if signed is True else signed[1]
    fields['AccessKey'] = inner_user(password) if signed is True else signed[0]
    content = ''.join(value for _, value in sorted(fields.items())).encode() + body
    digest = hmac.new(password.encode(), content, hashlib.sha1).digest()
    fields['Signature'] = base64.b64encode(digest).decode()
  header = json.dumps({'code': code, 'language': 'JAVA', 'version': 0, 'opaque': 1, 'flag': 0,
    'extFields': fields, 'serializeTypeCurrentRPC': 'JSON'}).encode()
  return struct.pack('>ii', 4 + len(header) + len(body), len(header)) + header + body

def receive(connection: socket.socket) -> tuple[Told, bytes]:
  """Reads the header and body of one frame."""
  with connection.makefile('rb') as stream:
    length = int.from_bytes(stream.read(4), 'big')
    data = stream.read(length)
  if len(data) < max(4, length):
    raise OSError('the connection has ended')
  size = 4 + int.from_bytes(data[1:4], 'big')
  return json.loads(data[4:size]), data[size:]

def ask(address: str, code: int, fields: Told | None = None, body: bytes = b'', signed: Signed = False,
    seconds: int = 3) -> tuple[Told, bytes]:
  """Returns the header and body of the answer. Raises OSError if nobody answers."""
  host, port = address.rsplit(':', 1)
  request = frame(code, fields or {}, body, signed)
  try:
    with socket.create_connection((host, int(port)), seconds) as connection:
      connection.sendall(request)
      return receive(connection)
  except OSError as error:
    raise OSError(f'{address} does not answer: {error}') from error

def listens(address: str) -> bool:
  host, port = address.split(':')
  try:
    socket.create_connection((host, int(port)), 2).close()
  except OSError:
    return False
  return True

def is_overloaded(port: int) -> bool:
  """Whether a server in this container has the port open, but accepts no more connections."""
  try:
    socket.create_connection(('127.0.0.1', port), 2).close()
  except OSError as error:
    return isinstance(error, TimeoutError)
  return False

def reason(header: Told) -> str | None:
  """Returns why a server rejected, or None if it did not."""
  return (header.get('remark') or f'code {header["code"]}').split('\n')[0] if header['code'] else None

def told(address: str, code: int, *args: Any, **options: Any) -> Any:
  """Returns the answer's JSON body, or else its header fields. Raises Refusal for an error response."""
  header, body = ask(address, code, *args, **options)
  if reason(header):
    raise Refusal(address, header)
  if body[:1] not in (b'{', b'['):
    return header.get('extFields', {})
  # RocketMQ writes numeric keys without quotes. Texts, such as passwords, stay as they are.
  return json.loads(re.sub(r'"(?:[^"\\]|\\.)*"|(-?\d+):', lambda its: f'"{its[1]}":' if its[1] else its[0],
    body.decode()))

def command(address: str, code: int, fields: Told, body: Any = None) -> Any:
  content = b'' if body is None else json.dumps(body).encode()
  return told(address, code, fields, content, signed=True, seconds=30)

def found(address: str, code: int, fields: Told) -> Any:
  """Returns an object from a broker, or None if it does not exist."""
  try:
    return command(address, code, fields) or None
  except Refusal as rejection:
    # A broker that is too busy to answer may still have the object.
    if rejection.answer != NO_SUCH_TOPIC:
      raise
    return None

def topic_on(address: str, name: str) -> Told:
  """Returns a topic's settings on a broker, empty for an unknown topic."""
  return found(address, TOPIC, {'topic': name}) or {}

def read_bounds(address: str, topic: str, seconds: int = 3) -> dict[str, tuple[int, int]]:
  """Returns where each queue begins and ends, or nothing after a rejection. The answer's keys are objects."""
  _, body = ask(address, TOPIC_BOUNDS, {'topic': topic}, signed=True, seconds=seconds)
  pairs = [map(json.loads, each) for each in re.findall(rb'(\{[^{}]*\}):(\{[^{}]*\})', body)]
  return {str(queue['queueId']): (ends['minOffset'], ends['maxOffset']) for queue, ends in pairs}

def provide_user(address: str, name: str, password: str, kind: str, status: str = 'enable') -> None:
  info = {'username': name, 'password': password, 'userType': kind, 'userStatus': status}
  known = found(address, GET_USER, {'username': name})
  if known is None:
    command(address, CREATE_USER, {'username': name}, info)
  elif any(known.get(field) != value for field, value in info.items()):
    command(address, UPDATE_USER, {'username': name}, info)

def take_password() -> str:
  """
  Creates the declared password's user on all brokers, signing with the previous password.
  Switches to the declared password once all brokers know the user. Returns the user's name.
  Each call tries again, since a broker may be away.
  """
  password = secret('inner-password')
  user = inner_user(password)
  previous = text_of(OWN_PASSWORD) if os.path.exists(OWN_PASSWORD) else None
  # Avoids needless writes, since a server must also start on a full disk.
  if previous == password:
    return user
  away = False
  for address in brokers() if previous else []:
    try:
      provide_user(address, user, password, 'Super')
    except Refusal as rejection:
      # Another server has done this, and a finished deploy has since deleted the previous user.
      away |= rejection.answer == BUSY
    except OSError:
      away = True
  if away:
    return user
  written = f'{OWN_PASSWORD}.{os.getpid()}'
  with open(os.open(written, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o400), 'w') as file:
    file.write(password)
  os.replace(written, OWN_PASSWORD)
  return user

def members(group: str) -> dict[str, str]:
  """Returns the addresses of a group's brokers by host. The first is the preferred master."""
  return dict(CLUSTER['groups'][group])

def brokers() -> list[str]:
  return [address for group in CLUSTER['groups'] for address in members(group).values()]

def groups_of_masters() -> list[str]:
  """Lists the consumer groups that masters use to read the messages of other broker groups.
  A slave that stands in for its master has another group record what consumers take. That group fetches
  unacknowledged messages for redelivery, which fails forever without its consumer group.
  Slaves get none: they cannot store such a message, and trying blocks their registration threads.
  """
  if CLUSTER['controllers'] or len(CLUSTER['groups']) == 1:
    return []
  return [f'InnerConsumerGroup_{group}_0' for group in CLUSTER['groups']]

def explain(sentence: str, cause: str = '') -> None:
  """Records why the server does not run yet."""
  if text_if_any(REASON) != sentence:
    CAUSE.write_text(cause)
    REASON.write_text(sentence)

def host_of(address: str) -> str:
  return next((host for host, its in CLUSTER['hosts'].items() if address.startswith(its + ':')), address)

def group_of(address: str) -> str:
  return str(next(group for group in CLUSTER['groups'] if address in members(group).values()))

def name_broker(address: str) -> str:
  return f'{group_of(address)} on {host_of(address)}'

def list_registered(name_server: str) -> dict[str, Told]:
  """Like `registered`, for all groups of this cluster. Returns nothing if the name server is down."""
  try:
    table = told(name_server, CLUSTER_INFO).get('brokerAddrTable') or {}
  except (OSError, Trouble):
    return {}
  return {group: its['brokerAddrs'] for group, its in table.items() if its['cluster'] == CLUSTER['name']}

def find_registered(name_server: str) -> set[str]:
  return {address for group in list_registered(name_server).values() for address in group.values()}

def registered(name_server: str, group: str) -> Told:
  """Returns the addresses of a group's brokers at a name server, by id. The master has id 0."""
  table = told(name_server, CLUSTER_INFO).get('brokerAddrTable') or {}
  return dict(table.get(group, {}).get('brokerAddrs', {}))

def controller(without: Collection[str] = ()) -> str:
  """Returns the address of the leading controller. Asks excluded hosts only if no other has a controller."""
  known = CLUSTER['controllers']
  for address in [known[host] for host in known if host not in without] or known.values():
    try:
      leader = told(address, CONTROLLER_INFO).get('controllerLeaderAddress')
      if leader:
        return str(leader)
    except (OSError, Trouble):
      pass
  raise Trouble(f'no controller leads: a majority of {", ".join(CLUSTER["controllers"])} has to run',
    cause='network')

def replicas(group: str, without: Collection[str] = ()) -> Told:
  """Returns a group's master and its in-sync and lagging brokers, or nothing for an unknown group."""
  table = told(controller(without), IN_SYNC, body=json.dumps([group]).encode()).get('replicasInfoTable')
  return (table or {}).get(group) or {}

def copies(group: str, without: Collection[str] = ()) -> Told:
  """Like `replicas`, but raises Trouble if the controllers do not know the group."""
  info = replicas(group, without)
  if not info:
    raise Trouble(f'the controllers do not know {group} yet')
  return info

def leader(info: Told, group: str) -> str:
  """Returns the master's address from a result of `copies`."""
  if not info.get('masterAddress'):
    raise Trouble(f'no broker leads {group}')
  return str(info['masterAddress'])

def master_of(group: str) -> str:
  """Returns the address of a group's master."""
  return leader(copies(group), group) if CLUSTER['controllers'] else next(iter(members(group).values()))

def offsets(address: str) -> tuple[int, int]:
  """Returns where a running broker's log begins and ends. A busy broker takes seconds for it."""
  table = command(address, RUNTIME, {})['table']
  return int(table['commitLogMinOffset']), int(table['commitLogMaxOffset'])

def epochs(address: str) -> list[tuple[int, int]]:
  """Lists each master's epoch and first offset, as far as a running broker knows."""
  return [(its['epoch'], its['startOffset']) for its in told(address, EPOCHS, signed=True)['epochList']]

def copied_to(group: str, address: str) -> bool:
  """
  Whether the broker at `address` has everything that its master had a moment ago.
  RocketMQ itself calls a broker in sync although it is up to 256 MiB behind.
  """
  master, host = master_of(group), address.rsplit(':', 1)[0]
  def status() -> Any:
    return told(master, HA_STATUS, signed=True)
  end, deadline = status()['masterCommitLogMaxOffset'], time.monotonic() + 2
  while time.monotonic() < deadline:
    for link in status().get('haConnectionInfo') or []:
      # A slave that is ahead has messages that its master has lost, and copies nothing.
      if link['addr'].strip('/').startswith(host + ':') and link['slaveAckOffset'] >= end:
        return bool(link['slaveAckOffset'] <= status()['masterCommitLogMaxOffset'])
    time.sleep(0.1)
  return False

def addresses(replicas: list[Told] | None) -> list[str]:
  return [replica['brokerAddress'] for replica in replicas or []]

def is_known(info: Told, address: str, epoch: int) -> bool:
  """Whether a result of `replicas` includes a broker, and is no older than that broker's last master."""
  listed = addresses(info.get('inSyncReplicas')) + addresses(info.get('notInSyncReplicas'))
  return address in listed and info['masterEpoch'] >= epoch

def is_forgotten(info: Told, address: str) -> bool:
  """Whether a result of `replicas` lacks a running slave, but otherwise agrees with that slave's master."""
  if not info.get('masterAddress') or is_known(info, address, 0):
    return False
  links = told(info['masterAddress'], HA_STATUS, signed=True).get('haConnectionInfo', [])
  in_sync = [link['addr'].strip('/').partition(':')[0] for link in links if link['inSync']]
  epoch = max(epochs(address), default=[0])[0]
  return address.partition(':')[0] not in in_sync and info['masterEpoch'] >= epoch

def read_settings(address: str) -> bytes:
  """Returns a broker's properties, including secrets."""
  header, body = ask(address, SETTINGS, signed=True, seconds=30)
  if reason(header):
    raise Refusal(address, header)
  return body

def parse_settings(properties: bytes) -> dict[str, str]:
  return dict(re.findall(r'(?m)^(\w+)=(.*)$', properties.decode('latin-1')))

def configure(address: str, setting: str) -> None:
  told(address, CONFIGURE, body=setting.encode(), signed=True)

def until(seconds: int, what: str, holds: Callable[[], Any]) -> Any:
  """Returns the first true answer of `holds`. Retries a silent server, whose CPU may be busy."""
  deadline = time.monotonic() + seconds
  while True:
    failure = Trouble(f'timed out after {seconds} s waiting until {what}')
    try:
      answer = holds()
      if answer:
        return answer
    except (OSError, Trouble) as rejection:
      # A broker rejects requests while it changes its role.
      failure = rejection if isinstance(rejection, Trouble) else Trouble(str(rejection), 69)
    if time.monotonic() > deadline:
      raise failure
    time.sleep(0.2)

def elect(group: str, broker: int) -> None:
  """Asks for an election of the broker with this id. With -1 and no live broker, only the epoch grows."""
  fields = {'clusterName': CLUSTER['name'], 'brokerName': group, 'brokerId': broker}
  ask(controller(), ELECT, {**fields, 'designateElect': broker != -1})

def hand_over(group: str, to: str | None = None) -> str:
  """
  Makes the broker at `to`, or any in-sync broker, the master of a group. The previous master stops taking
  messages, and stays that way afterwards. In RocketMQ 5.5.0, a master loses messages that it confirms during
  an election, or before it learns the result.
  """
  master: str = until(30, f'the controllers know the master of {group}', lambda: master_of(group))
  able = [its for its in copies(group)['inSyncReplicas'] if its['brokerAddress'] != master
    and its['brokerAddress'] in ([to] if to else members(group).values())]
  if not able:
    raise Trouble(f'no other replica of {group} is in sync', 75)
  chosen, previous = able[0]['brokerAddress'], host_of(master)
  fence = b'brokerPermission=4'
  until(30, f'{previous} takes no messages', lambda: told(master, CONFIGURE, body=fence, signed=True) or True)
  try:
    time.sleep(1)
    # Waits for live brokers only. The controllers know one that left or lost its disk until a deploy ends.
    until(60, f'the replicas of {group} are in sync',
      lambda: not any(copy['alive'] for copy in copies(group)['notInSyncReplicas'] or []))
    # With a setting such as allAckInSyncStateSet=false, a replica counts as in sync although it lags.
    until(60, f'{host_of(chosen)} has all messages of {group}', lambda: copied_to(group, chosen))
    def elected() -> bool:
      if copies(group).get('masterAddress') == chosen:
        return True
      elect(group, able[0]['brokerId'])
      return False
    until(30, f'{host_of(chosen)} leads {group}', elected)
  except BaseException:
    if copies(group).get('masterAddress') == master:
      configure(master, 'brokerPermission=6')
    raise
  # The broker first waits up to 90 s for its check of open transactions. In older images, that may take 60 s.
  until(150, f'{previous} knows that it is a slave of {group}',
    lambda: not told(master, HA_STATUS, signed=True)['master'])
  # A broker does not know the name server of a new machine until it restarts.
  names = CLUSTER['nameServers'].get(host_of(chosen), CLUSTER['nameServers'][HOST])
  until(30, f'clients find the new master of {group}', lambda: registered(names, group).get('0') == chosen)
  return master

def main(work: Callable[[], object]) -> None:
  """Runs `work`, and prints a failure as a sentence instead of a stack trace."""
  try:
    work()
  except (OSError, Trouble) as failure:
    print(failure, file=sys.stderr)
    sys.exit(failure.code if isinstance(failure, Trouble) else 69)
