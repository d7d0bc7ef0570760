#!/usr/bin/env python3
# Talks to the servers of a RocketMQ cluster by the frames of its remoting protocol: milliseconds, where its own tool starts a Java
# machine. Read by the other scripts. Needs Python 3.6 alone.
import base64, hashlib, hmac, json, os, re, socket, struct, sys, time

CLUSTER_INFO, CONTROLLER_INFO, IN_SYNC, ELECT = 106, 1005, 1006, 1002
CONFIGURE, HA_STATUS = 25, 907
CREATE_USER, UPDATE_USER, GET_USER = 3001, 3002, 3004
TOPIC, PROVIDE_TOPIC = 351, 17
# Code of an answer.
NO_SUCH_TOPIC = 17
SECRETS = '/etc/brokers/secrets/'
# Password that is signed with in this container; see `take_password`.
OWN_PASSWORD = '/var/lib/rocketmq/inner-password'
# Topic that a deploy writes to.
PROBE = 'cdktf-brokers-probe'
CLUSTER = json.load(open('/etc/rocketmq/cluster.json'))
HOST = os.environ.get('HOST_NAME', '')
# Why the server in this container does not run yet.
REASON = '/run/rocketmq/reason'

class Trouble(Exception):
  """Sentence for people; `code` is the exit code."""
  def __init__(self, sentence, code=1):
    super().__init__(sentence)
    self.code = code

class Refusal(Trouble):
  """By a server; `answer` is the code of its answer."""
  def __init__(self, address, header):
    super().__init__('%s refuses: %s' % (address, reason(header)))
    self.answer = header['code']

def text_of(path):
  with open(path) as file:
    return file.read()

def secret(name):
  return text_of(SECRETS + name)

def inner_user(password):
  """User of the servers among themselves: one for each password, so that both work while servers restart for a changed one."""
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
  """Header and body of the answer. Raises OSError where nobody answers."""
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
  """Why a server refused, by the header of its answer; None when it did not."""
  return (header.get('remark') or 'code %s' % header['code']).split('\n')[0] if header['code'] != 0 else None

def told(address, code, *args, **options):
  """Body of the answer, as JSON where it is some. Raises Refusal where the server refuses."""
  header, body = ask(address, code, *args, **options)
  if reason(header):
    raise Refusal(address, header)
  # Numbers are keys without quotes here.
  return json.loads(re.sub(r'([{,])(\d+):', r'\1"\2":', body.decode())) if body[:1] in (b'{', b'[') else header.get('extFields', {})

def command(address, code, fields, body=None):
  return told(address, code, fields, b'' if body is None else json.dumps(body).encode(), signed=True, seconds=30)

def found(address, code, fields):
  """What a broker has; None where it has no such thing."""
  try:
    return command(address, code, fields) or None
  except Refusal as refusal:
    # Whoever is too busy to answer may well have it.
    if refusal.answer != NO_SUCH_TOPIC:
      raise
    return None

def topic_on(address, name):
  """Settings of a topic on a broker; empty where it has none."""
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
  Signs with the password that is declared once all brokers know the user that has it, and returns that. They get to know it by the former
  one. Asked again each time, since one may be away.
  """
  password = secret('inner-password')
  user = inner_user(password)
  former = text_of(OWN_PASSWORD) if os.path.exists(OWN_PASSWORD) else None
  # Nothing is written without need, since a server has to start on a full disk as well.
  if former == password:
    return user
  away = False
  for address in [address for its in CLUSTER['groups'].values() for address in its.values()] if former else []:
    try:
      provide_user(address, user, password, 'Super')
    except Trouble:
      # Another server has done this, and a deploy that has ended since has forgotten the former user.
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
  """Addresses of the brokers of a group by their host; the first one is to be its master."""
  return CLUSTER['groups'][group]

def explain(sentence):
  """Keeps why the server does not run yet, for `explained`."""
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
  """Addresses of the brokers of a group that a name server knows, by their number; 0 is the master."""
  table = told(name_server, CLUSTER_INFO).get('brokerAddrTable') or {}
  return table.get(group, {}).get('brokerAddrs', {})

def controller(without=()):
  """Address of the controller that leads."""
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
  """Master of a group, and those of its brokers that have all it has, and those that have not; None where the controllers do not know it."""
  return (told(controller(without), IN_SYNC, body=json.dumps([group]).encode()).get('replicasInfoTable') or {}).get(group)

def copies(group, without=()):
  """What `replicas` returns, of a group that the controllers know."""
  info = replicas(group, without)
  if not info:
    raise Trouble('the controllers do not know %s yet' % group)
  return info

def leader(info, group):
  """Address of the master in what `copies` returns."""
  if not info.get('masterAddress'):
    raise Trouble('no broker leads %s' % group)
  return info['masterAddress']

def master_of(group):
  """Address of the master of a group."""
  return leader(copies(group), group) if CLUSTER['controllers'] else next(iter(members(group).values()))

def copied_to(group, address):
  """
  Whether the broker at `address` has all that a fixed master had a moment ago. RocketMQ itself calls one in sync that lacks up to 256 MiB.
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
  """The first answer of `holds` that says yes. Who does not answer is asked again: others may keep its processor busy."""
  deadline = time.monotonic() + seconds
  while True:
    trouble = Trouble('%s, not after %d s' % (what, seconds))
    try:
      answer = holds()
      if answer:
        return answer
    except (OSError, Trouble) as refusal:
      # A broker that changes its role refuses what it is asked meanwhile.
      trouble = refusal
    if time.monotonic() > deadline:
      raise trouble
    time.sleep(0.2)

def hand_over(group, to=None):
  """
  Makes another broker the master of a group, the one at `to` or any that is in sync. The former one takes no messages from then on, also
  after this: one that does while another is elected, or before it knows of that, loses what it confirms (RocketMQ 5.5.0).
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
    # The controllers never forget a broker whose host has left or whose disk was lost: it is not waited for.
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
  """Runs `work`, which may raise; a sentence takes the place of a stack of calls."""
  try:
    work()
  except Trouble as trouble:
    sys.exit(print(trouble, file=sys.stderr) or trouble.code)
  except OSError as error:
    sys.exit(print(error, file=sys.stderr) or 69)
