#!/usr/bin/env python3
# rocketmq-server ACTION
# Answers a roll-out for the server in this container. The server's role is in the environment.
#   ready [--wait SECONDS] [--explain] [--without HOST]...   exits 0 when the server serves
#   may-stop    exits 0 when a stop loses nothing; 75 means ask again
#   hand-over   passes on locked-out users, and makes another broker the master before this broker stops
#   leads       exits 0 for the master of a group
#   readmit     restarts a broker whose group must be made known to the controllers again
#   lead        lets a waiting broker lead with all that is left, after its group's last master lost its disk
#   discard --lose-messages   lets a waiting broker erase messages that its master has lost
#   describe    prints the software, its release and its role
import argparse, contextlib, glob, os, signal, subprocess, sys, time
from pathlib import Path

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

CLUSTER, HOST, Trouble = remoting.CLUSTER, remoting.HOST, remoting.Trouble

ROLE = os.environ['ROLE']
GROUP = os.environ.get('BROKER_GROUP', '')
PORT = int(os.environ['PORT'])
CONTROLLERS = CLUSTER['controllers']
INSTALLED, RUNNING = Path('/etc/rocketmq/broker.conf'), Path('/run/rocketmq/broker.conf')
# Exists while a server has yet to restart for its installed files.
UNAPPLIED = Path('/run/brokers/unapplied')

def own_address():
  return remoting.members(GROUP)[HOST]

def listens():
  return remoting.listens('%s:%d' % (CLUSTER['hosts'][HOST], PORT))

def read_setting(path: Path, name: str) -> str:
  """A running broker writes its changes to RUNNING."""
  return remoting.parse_settings(path.read_bytes() if path.exists() else b'').get(name, '')

def registers_at(address: str, name_server: str) -> bool:
  """A broker learns of a new host's name server only at its turn in the deploy."""
  try:
    _, body = remoting.ask(address, remoting.SETTINGS, signed=True)
  except OSError:
    return False
  return name_server in remoting.parse_settings(body).get('namesrvAddr', '').split(';')

def assert_knows_brokers(without: list[str]) -> None:
  """A name server starts without routes. Brokers that no other name server knows have a problem of their own."""
  own = CLUSTER['nameServers'][HOST]
  missing = set(remoting.brokers()) - remoting.find_registered(own)
  missing = {address for address in missing if remoting.host_of(address) not in without}
  for host, other in CLUSTER['nameServers'].items():
    for address in sorted(missing & remoting.find_registered(other)) if missing and host not in without else []:
      if registers_at(address, own):
        raise Trouble('this name server has no route to %s yet' % remoting.group_of(address), cause='waiting')

def serve_names(without):
  remoting.told('%s:%d' % (CLUSTER['hosts'][HOST], PORT), remoting.CLUSTER_INFO)
  assert_knows_brokers(without)
  if HOST in CONTROLLERS:
    remoting.told(CONTROLLERS[HOST], remoting.CONTROLLER_INFO)
    remoting.controller(without)

def is_awaited(without):
  """Whether another copy waits until no broker of the group runs."""
  for host in set(remoting.members(GROUP)).difference(without, [HOST]):
    try:
      address = '%s:%d' % (CLUSTER['hosts'][host], PORT - 2)
      if remoting.told(address, remoting.DELAYED, {'facts': '{}'}, signed=True, seconds=1).get('needsAll'):
        return True
    except (OSError, Trouble):
      pass
  return False

def standing(without=()):
  """Returns the controllers' record of the group, or None if it must be created again without this broker."""
  own = own_address()
  epoch = max(remoting.epochs(own), default=[0])[0]
  info = remoting.replicas(GROUP, without)
  if remoting.is_known(info, own, epoch) and not is_awaited(without):
    return info

def is_starting(failure: Exception) -> bool:
  """The host of a server that is starting refuses connections, and its own status says why."""
  return isinstance(failure.__cause__, ConnectionRefusedError)

def lags_behind(master, without, is_waiting):
  """A slave that cannot copy from a master that answers has a problem of its own, even if that host is excluded."""
  try:
    return not remoting.copied_to(GROUP, own_address())
  except (OSError, Trouble) as failure:
    if remoting.host_of(master) not in without and (is_waiting or not is_starting(failure)):
      raise
    return False

def explain_missing_route(host: str) -> Exception | None:
  try:
    if own_address() not in remoting.registered(CLUSTER['nameServers'][host], GROUP).values():
      return Trouble('%s is not registered at the name server of %s yet' % (GROUP, host), cause='waiting')
  except OSError as failure:
    if not is_starting(failure):
      raise
    return failure
  return None

def assert_registered(without: list[str], is_waiting: bool) -> None:
  """A roll-out waits for all name servers. Otherwise one is enough, and one that lacks this broker says so."""
  installed, running = (set(read_setting(path, 'namesrvAddr').split(';')) for path in (INSTALLED, RUNNING))
  if installed - running and not UNAPPLIED.exists():
    raise Trouble('namesrvAddr of %s was changed by hand, and lacks a name server' % GROUP, cause='cut-off')
  answers = [explain_missing_route(host) for host in CLUSTER['nameServers'] if host not in without]
  failures = [each for each in answers if each]
  if failures and (is_waiting or failures == answers):
    raise failures[0]

def serve_messages(without, is_waiting):
  own = own_address()
  assert_registered(without, is_waiting)
  if CONTROLLERS:
    info = standing(without)
    if not info and remoting.is_forgotten(remoting.replicas(GROUP, without), own):
      raise Trouble('the controllers do not know this replica of %s' % GROUP, cause='cut-off')
    if not info:
      raise Trouble('the controllers know too little of %s to elect a master: '
        'to restart this copy without loss, run %s readmit' % (GROUP, remoting.NODE), cause='needs-recovery')
    remoting.leader(info, GROUP)
    if own not in remoting.addresses(info['inSyncReplicas']):
      raise Trouble('this copy of %s still lacks messages' % GROUP, cause='waiting')
    return
  master = remoting.master_of(GROUP)
  if own != master and lags_behind(master, without, is_waiting):
    raise Trouble('this slave of %s still lacks messages' % GROUP, cause='waiting')

def serve(without, is_waiting):
  if not listens():
    reason = remoting.text_if_any(remoting.REASON)
    cause = (remoting.text_if_any(remoting.CAUSE) or 'waiting') if reason else 'starting'
    raise Trouble(reason or 'nobody listens on port %d' % PORT, cause=cause)
  remoting.take_password()
  if ROLE == 'name-server':
    serve_names(without)
  if ROLE == 'broker':
    serve_messages(without, is_waiting)
    full = remoting.text_if_any(remoting.FULL)
    if full and 'IGNORE_ALARMS' not in os.environ:
      raise Trouble(full, cause='disk-full')

def patiently(options, work):
  deadline = time.monotonic() + options.wait
  while True:
    try:
      return work()
    except (OSError, Trouble):
      if time.monotonic() >= deadline:
        raise
      time.sleep(0.5)

def moved():
  """Lists the hosts that have a new address, which this server learns only at its turn in the deploy."""
  delivered = remoting.text_of('/etc/hosts').partition('# cdktf-brokers begin')[2]
  lines = [line.split() for line in delivered.splitlines()]
  return [host for host, address in CLUSTER['hosts'].items()
    if any(words[1:] == [host] and words[0] != address for words in lines)]

def find_cause(failure: Exception) -> str:
  """Names the cause for `status`. A server that hangs also disappears from the others' records."""
  cause = failure.cause if isinstance(failure, Trouble) else 'network'
  if ROLE != 'proxy' and listens():
    try:
      remoting.ask('%s:%d' % (CLUSTER['hosts'][HOST], PORT), remoting.CLUSTER_INFO)
    except OSError:
      return 'unresponsive'
  return cause or 'unknown'

def ready(options):
  try:
    patiently(options, lambda: serve(options.without + moved(), options.wait > 0))
  except (OSError, Trouble) as failure:
    if options.explain:
      print('cause:', find_cause(failure), file=sys.stderr)
    raise

def list_synced(addresses: list[str]) -> list[str]:
  """Picks the brokers that have all messages. A fixed master that is down counts, since it has them too."""
  if CONTROLLERS:
    alive = remoting.addresses([each for each in remoting.copies(GROUP)['inSyncReplicas'] if each.get('alive')])
    return [address for address in addresses if address in alive]
  master = remoting.master_of(GROUP)
  return [address for address in addresses if address == master or remoting.copied_to(GROUP, address)]

def assert_writes_go_on(own: str, others: list[str]) -> None:
  """Fails if the group confirms messages now, and would without this broker if all its replicas were in sync."""
  needed = read_setting(RUNNING, 'minInSyncReplicas' if CONTROLLERS else 'inSyncReplicas')
  if not needed.isdecimal() or not 1 < int(needed) <= len(others):
    return
  if not CONTROLLERS and (own == remoting.master_of(GROUP) or not remoting.listens(remoting.master_of(GROUP))):
    return
  synced = list_synced([own, *others])
  if own in synced and len(synced) == int(needed):
    raise Trouble('%s needs %s replicas in sync to take messages, and has no more than that' % (GROUP, needed), 75)

def may_stop(_):
  if not listens():
    if remoting.is_overloaded(PORT):
      raise Trouble('port %d is open, but accepts no connection' % PORT, 69)
    return
  if ROLE == 'name-server' and HOST in CONTROLLERS:
    alive = 0
    for host, address in CONTROLLERS.items():
      try:
        alive += host != HOST and bool(remoting.told(address, remoting.CONTROLLER_INFO))
      except (OSError, Trouble):
        pass
    if len(CONTROLLERS) > 1 and alive <= len(CONTROLLERS) // 2:
      raise Trouble('the controllers would lose their majority', 75)
  if ROLE == 'broker' and len(remoting.members(GROUP)) > 1:
    own = own_address()
    others = [address for address in remoting.members(GROUP).values() if address != own]
    synced = remoting.addresses(remoting.copies(GROUP)['inSyncReplicas']) if CONTROLLERS else [
      address for address in others if own != remoting.master_of(GROUP) or remoting.copied_to(GROUP, address)]
    if not any(address in synced for address in others):
      raise Trouble('no other copy of %s is in sync' % GROUP, 75)
    assert_writes_go_on(own, others)

def find_idle_replica() -> str | None:
  """Prefers a host that leads no group, since its restart would otherwise interrupt two groups at once."""
  with contextlib.suppress(OSError, Trouble):
    busy = {remoting.host_of(remoting.master_of(group)) for group in CLUSTER['groups']}
    return next(iter(list_synced([its for host, its in remoting.members(GROUP).items() if host not in busy])), None)
  return None

def hand_over(_):
  if ROLE == 'broker':
    subprocess.call(['/opt/brokers/bin/rocketmq-lockouts', 'share'])
  if ROLE == 'broker' and CONTROLLERS and len(remoting.members(GROUP)) > 1 and remoting.master_of(GROUP) == own_address():
    remoting.hand_over(GROUP, find_idle_replica())

def leads(_):
  sys.exit(0 if ROLE == 'broker' and remoting.master_of(GROUP) == own_address() else 1)

def readmit(_):
  """Ends the container, which the platform starts again. The brokers then compare their logs."""
  if listens():
    if standing():
      raise Trouble('the controllers know this broker')
    os.kill(1, signal.SIGTERM)
    # RocketMQ's stop may hang. This ends with the container, or else kills the broker.
    subprocess.Popen(['bash', '-c', 'sleep 60; kill -KILL $(cat /run/rocketmq/pid)'],
      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)

def consent(options):
  """Answers the question of a broker that waits before its start."""
  def is_asked():
    return 'rocketmq-node %s' % options.action in remoting.text_if_any(remoting.REASON)
  if not is_asked():
    raise Trouble('this server does not wait for %s: see its status' % options.action)
  if options.action == 'discard' and not options.lose_messages:
    raise Trouble('this erases messages that no other copy of %s has: add --lose-messages' % GROUP)
  given = remoting.REASON.with_name('consent')
  given.write_text(options.action)
  try:
    remoting.until(60, 'the broker goes on', lambda: not is_asked())
  finally:
    given.unlink(True)

def describe(_):
  archive, = glob.glob('/opt/rocketmq/lib/rocketmq-common-*.jar')
  release = os.path.basename(archive)[len('rocketmq-common-'):-len('.jar')]
  role = ROLE.replace('-', ' ')
  if ROLE == 'broker':
    role = '%s of %s' % ('master' if remoting.master_of(GROUP) == own_address() else 'slave', GROUP)
  elif HOST in CONTROLLERS and ROLE == 'name-server':
    leading = remoting.controller() == CONTROLLERS[HOST]
    role = 'name server, %s' % ('leads the controllers' if leading else 'controller')
  print('RocketMQ %s, %s' % (release, role))

ACTIONS = {'ready': ready, 'may-stop': may_stop, 'hand-over': hand_over, 'leads': leads, 'readmit': readmit,
  'lead': consent, 'discard': consent, 'describe': describe}
parser = argparse.ArgumentParser()
parser.add_argument('action', choices=sorted(ACTIONS))
parser.add_argument('--wait', type=float, default=0)
parser.add_argument('--explain', action='store_true')
parser.add_argument('--lose-messages', action='store_true')
parser.add_argument('--without', action='append', default=[])
chosen = parser.parse_args()
remoting.main(lambda: ACTIONS[chosen.action](chosen))
