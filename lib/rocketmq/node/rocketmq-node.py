#!/usr/bin/env python3
# rocketmq-node ACTION
# Answers a roll-out for the server in this container. The server's role is in the environment.
#   ready [--wait SECONDS] [--explain] [--without HOST]...   exits 0 when the server serves
#   may-stop    exits 0 when a stop loses nothing; 75 means ask again
#   hand-over   makes another broker the master before this broker stops
#   leads       exits 0 for the master of a group
#   readmit     restarts a broker whose group must be made known to the controllers again
#   lead        lets a waiting broker lead with all that is left, after its group's last master lost its disk
#   discard --lose-messages   lets a waiting broker erase messages that its master has lost
#   describe    prints the software, its release and its role
import argparse, glob, os, signal, subprocess, sys, time

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

CLUSTER, HOST, Trouble = remoting.CLUSTER, remoting.HOST, remoting.Trouble

ROLE = os.environ['ROLE']
GROUP = os.environ.get('BROKER_GROUP', '')
PORT = int(os.environ['PORT'])
CONTROLLERS = CLUSTER['controllers']

def own_address():
  return remoting.members(GROUP)[HOST]

def listens():
  return remoting.listens('%s:%d' % (CLUSTER['hosts'][HOST], PORT))

def serve_names(without):
  remoting.told('%s:%d' % (CLUSTER['hosts'][HOST], PORT), remoting.CLUSTER_INFO)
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
  """Returns the controllers' record of the group, or None if it must be made anew without this broker."""
  own = own_address()
  epoch = max(remoting.epochs(own), default=[0])[0]
  info = remoting.replicas(GROUP, without)
  if remoting.is_known(info, own, epoch) and not is_awaited(without):
    return info

def lags_behind(master, without):
  """A slave that cannot copy from a master that answers has a problem of its own, even if that host is excluded."""
  try:
    return not remoting.copied_to(GROUP, own_address())
  except (OSError, Trouble):
    if remoting.host_of(master) not in without:
      raise
    return False

def serve_messages(without):
  own = own_address()
  for host, name_server in CLUSTER['nameServers'].items():
    if host not in without and own not in remoting.registered(name_server, GROUP).values():
      raise Trouble('%s is not registered at the name server of %s yet' % (GROUP, host), cause='waiting')
  if CONTROLLERS:
    info = standing(without)
    if not info:
      raise Trouble('the controllers know too little of %s to elect a master: '
        'to restart this copy without loss, run %s readmit' % (GROUP, remoting.NODE), cause='needs-recovery')
    remoting.leader(info, GROUP)
    if own not in remoting.addresses(info['inSyncReplicas']):
      raise Trouble('this copy of %s still lacks messages' % GROUP, cause='waiting')
    return
  master = remoting.master_of(GROUP)
  if own != master and lags_behind(master, without):
    raise Trouble('this slave of %s still lacks messages' % GROUP, cause='waiting')

def serve(without):
  if not listens():
    reason = remoting.text_if_any(remoting.REASON)
    cause = (remoting.text_if_any(remoting.CAUSE) or 'waiting') if reason else 'starting'
    raise Trouble(reason or 'nobody listens on port %d' % PORT, cause=cause)
  remoting.take_password()
  if ROLE == 'name-server':
    serve_names(without)
  if ROLE == 'broker':
    serve_messages(without)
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
    patiently(options, lambda: serve(options.without + moved()))
  except (OSError, Trouble) as failure:
    if options.explain:
      print('cause:', find_cause(failure), file=sys.stderr)
    raise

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

def hand_over(_):
  if ROLE == 'broker' and CONTROLLERS and len(remoting.members(GROUP)) > 1 and remoting.master_of(GROUP) == own_address():
    remoting.hand_over(GROUP)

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
    return '%s %s' % (remoting.NODE, options.action) in remoting.text_if_any(remoting.REASON)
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
