#!/usr/bin/env python3
# Speaks RocketMQ's remoting protocol for the other scripts. Needs only Python 3.6.
# A request takes milliseconds, whereas RocketMQ's own tool starts a JVM.
import base64, hashlib, hmac, json, os, re, socket, struct, sys, time

CLUSTER_INFO, CONTROLLER_INFO, IN_SYNC, ELECT = 106, 1005, 1006, 1002
CONFIGURE, HA_STATUS = 25, 907
CREATE_USER, UPDATE_USER, GET_USER = 3001, 3002, 3004
TOPIC, PROVIDE_TOPIC = 351, 17
# Code of an answer.
NO_SUCH_TOPIC = 17
SECRETS = '/etc/brokers/secrets/'
# The password that this container signs with; see `take_password`.
OWN_PASSWORD = '/var/lib/rocketmq/inner-password'
# Topic that a deploy writes to.
PROBE = 'cdktf-brokers-probe'
CLUSTER = json.load(open('/etc/rocketmq/cluster.json'))
HOST = os.environ.get('HOST_NAME', '')
# Why the server in this container does not run yet.
REASON = '/run/rocketmq/reason'

class Trouble(Exception):
  """A failure with a sentence for people. `code` is the exit code."""
  def __init__(self, sentence, code=1):
    super().__init__(sentence)
    self.code = code

class Refusal(Trouble):
  """A server's refusal. `answer` is its response code."""
  def __init__(self, address, header):
    super().__init__('%s refuses: %s' % (address, reason(header)))
    self.answer = header['code']

def text_of(path):
  with open(path) as file:
    return file.read()

def secret(name):
  return text_of(SECRETS + name)

def inner_user(password):
  """Names the inner user after its password, so that old and new both work while servers restart."""
  return 'inner-' + hashlib.sha256(password.encode()).hexdigest()[:8]

def frame(code, fields, body, signed):
  fields = dict((name, str(value)) for name, value in fields.items())
  if signed:
    password = text_of(OWN_PASSWORD)
    fields['AccessKey'] = inner_user(password)
    content = ''.join(value for _, value in sorted(fields.items())).encode() + body
    digest = hmac.new(password.encode(), content, hashlib.sha1).digest()
    fields['Signature'] = base64.b64encode(digest).decode()
  header = json.dumps({'code': code, 'language': 'JAVA', 'version': 0, 'opaque': 1, 'flag': 0, 'extFields': fields,
    'serializeTypeCurrentRPC': 'JSON'}).encode()
  return struct.pack('>ii', 4 + len(header) + len(body), len(header)) + header + body

def ask(address, code, fields={}, body=b'', signed=False, seconds=3):
  """Returns the header and body of the answer. Raises OSError if nobody answers."""
  host, port = address.rsplit(':', 1)
  request = frame(code, fields, body, signed)
  try:
    with socket.create_connection((host, int(port)), seconds) as connection:
      connection.sendall(request)
      answer = connection.makefile('rb')
      length, = struct.unpack('>i', answer.read(4).ljust(4, b'\0'))
      data = answer.read(length)
  except OSError as error:
    raise OSError('%s does not answer: %s' % (address, error))
  if len(data) < 4:
    raise OSError('the answer of %s is not whole' % address)
  size = struct.unpack('>i', data[:4])[0] & 0xffffff
  return json.loads(data[4:4 + size].decode()), data[4 + size:]

def reason(header):
  """Returns why a server refused, or None if it did not."""
  return (header.get('remark') or 'code %s' % header['code']).split('\n')[0] if header['code'] != 0 else None

def told(address, code, *args, **options):
  """Returns the answer's JSON body, or else its header fields. Raises Refusal if the server refuses."""
  header, body = ask(address, code, *args, **options)
  if reason(header):
    raise Refusal(address, header)
  # RocketMQ writes numeric keys without quotes.
  return json.loads(re.sub(r'([{,])(\d+):', r'\1"\2":', body.decode())) if body[:1] in (b'{', b'[') else header.get('extFields', {})

def command(address, code, fields, body=None):
  return told(address, code, fields, b'' if body is None else json.dumps(body).encode(), signed=True, seconds=30)

def found(address, code, fields):
  """Returns an object from a broker, or None if it does not exist."""
  try:
    return command(address, code, fields) or None
  except Refusal as refusal:
    # A broker that is too busy to answer may still have the object.
    if refusal.answer != NO_SUCH_TOPIC:
      raise
    return None

def topic_on(address, name):
  """Returns a topic's settings on a broker, empty for an unknown topic."""
  return found(address, TOPIC, {'topic': name}) or {}

def provide_user(address, name, password, kind):
  info = {'username': name, 'password': password, 'userType': kind, 'userStatus': 'enable'}
  known = found(address, GET_USER, {'username': name})
  if known is None:
    command(address, CREATE_USER, {'username': name}, info)
  elif known.get('password') != password or known.get('userType') != kind:
    command(address, UPDATE_USER, {'username': name}, info)

def take_password():
  """
  Creates the declared password's user on all brokers, signing with the former password.
  Switches to the declared password once all brokers know the user. Returns the user's name.
  Each call tries again, since a broker may be away.
  """
  password = secret('inner-password')
  user = inner_user(password)
  former = text_of(OWN_PASSWORD) if os.path.exists(OWN_PASSWORD) else None
  # Avoids needless writes, since a server must also start on a full disk.
  if former == password:
    return user
  away = False
  for address in [address for its in CLUSTER['groups'].values() for address in its.values()] if former else []:
    try:
      provide_user(address, user, password, 'Super')
    except Trouble:
      # Another server has done this, and a finished deploy has since deleted the former user.
      pass
    except OSError:
      away = True
  if away:
    return user
  written = '%s.%d' % (OWN_PASSWORD, os.getpid())
  with open(os.open(written, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o400), 'w') as file:
    file.write(password)
  os.replace(written, OWN_PASSWORD)
  return user

def members(group):
  """Returns the addresses of a group's brokers by host. The first is the preferred master."""
  return CLUSTER['groups'][group]

def explain(sentence):
  """Records why the server does not run yet, for `explained`."""
  with open(REASON, 'w') as file:
    file.write(sentence)

def explained():
  try:
    return text_of(REASON)
  except OSError:
    return ''

def host_of(address):
  return next((host for each in CLUSTER['groups'].values() for host, its in each.items() if its == address), address)

def registered(name_server, group):
  """Returns the addresses of a group's brokers at a name server, by id. The master has id 0."""
  table = told(name_server, CLUSTER_INFO).get('brokerAddrTable') or {}
  return table.get(group, {}).get('brokerAddrs', {})

def controller(without=()):
  """Returns the address of the leading controller."""
  for host, address in CLUSTER['controllers'].items():
    if host in without:
      continue
    try:
      leader = told(address, CONTROLLER_INFO).get('controllerLeaderAddress')
      if leader:
        return leader
    except (OSError, Trouble):
      pass
  raise Trouble('no controller leads: a majority of %s has to run' % ', '.join(CLUSTER['controllers']))

def replicas(group, without=()):
  """Returns a group's master and its in-sync and lagging brokers, or None for an unknown group."""
  return (told(controller(without), IN_SYNC, body=json.dumps([group]).encode()).get('replicasInfoTable') or {}).get(group)

def copies(group, without=()):
  """Like `replicas`, but raises Trouble if the controllers do not know the group."""
  info = replicas(group, without)
  if not info:
    raise Trouble('the controllers do not know %s yet' % group)
  return info

def leader(info, group):
  """Returns the master's address from a result of `copies`."""
  if not info.get('masterAddress'):
    raise Trouble('no broker leads %s' % group)
  return info['masterAddress']

def master_of(group):
  """Returns the address of a group's master."""
  return leader(copies(group), group) if CLUSTER['controllers'] else next(iter(members(group).values()))

def copied_to(group, address):
  """
  Whether the broker at `address` has everything that a fixed master had a moment ago.
  RocketMQ itself calls a broker in sync although it lacks up to 256 MiB.
  """
  master, host = master_of(group), address.rsplit(':', 1)[0]
  def status():
    return told(master, HA_STATUS, signed=True)
  end, deadline = status()['masterCommitLogMaxOffset'], time.monotonic() + 2
  while time.monotonic() < deadline:
    if any(link['slaveAckOffset'] >= end and link['addr'].strip('/').startswith(host + ':') for link in status().get('haConnectionInfo') or []):
      return True
    time.sleep(0.1)
  return False

def addresses(replicas):
  return [replica['brokerAddress'] for replica in replicas or []]

def configure(address, setting):
  told(address, CONFIGURE, body=setting.encode(), signed=True)

def until(seconds, what, holds):
  """Returns the first true answer of `holds`. Retries a silent server, whose processor may be busy."""
  deadline = time.monotonic() + seconds
  while True:
    trouble = Trouble('%s, not after %d s' % (what, seconds))
    try:
      answer = holds()
      if answer:
        return answer
    except (OSError, Trouble) as refusal:
      # A broker refuses requests while it changes its role.
      trouble = refusal
    if time.monotonic() > deadline:
      raise trouble
    time.sleep(0.2)

def hand_over(group, to=None):
  """
  Makes the broker at `to`, or any in-sync broker, the master of a group. The former master stops taking
  messages, and stays that way afterwards. In RocketMQ 5.5.0, a master loses messages that it confirms during
  an election, or before it learns the result.
  """
  master = until(30, 'the controllers know the master of %s' % group, lambda: master_of(group))
  info = copies(group)
  able = [replica for replica in info['inSyncReplicas'] if replica['brokerAddress'] in ([to] if to else addresses(info['inSyncReplicas']))
    and replica['brokerAddress'] != master]
  if not able:
    raise Trouble('no other copy of %s is in sync' % group, 75)
  chosen = able[0]
  until(30, '%s takes no messages' % host_of(master), lambda: configure(master, 'brokerPermission=4') or True)
  try:
    time.sleep(1)
    # Waits for live brokers only. The controllers never forget a broker that left or lost its disk.
    until(60, 'the copies of %s are in sync' % group, lambda: not any(copy['alive'] for copy in copies(group)['notInSyncReplicas'] or []))
    fields = {'clusterName': CLUSTER['name'], 'brokerName': group, 'brokerId': chosen['brokerId'], 'designateElect': 'true'}
    def elected():
      if copies(group).get('masterAddress') == chosen['brokerAddress']:
        return True
      ask(controller(), ELECT, fields)
    until(30, '%s leads %s' % (host_of(chosen['brokerAddress']), group), elected)
  except BaseException:
    if copies(group).get('masterAddress') == master:
      configure(master, 'brokerPermission=6')
    raise
  until(60, '%s knows that it is a slave of %s' % (host_of(master), group), lambda: not told(master, HA_STATUS, signed=True)['master'])
  name_server = next(iter(CLUSTER['nameServers'].values()))
  until(30, 'clients find the new master of %s' % group, lambda: registered(name_server, group).get('0') == chosen['brokerAddress'])
  return master

def main(work):
  """Runs `work`, and prints a failure as a sentence instead of a stack trace."""
  try:
    work()
  except Trouble as trouble:
    sys.exit(print(trouble, file=sys.stderr) or trouble.code)
  except OSError as error:
    sys.exit(print(error, file=sys.stderr) or 69)
