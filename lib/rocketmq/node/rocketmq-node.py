#!/usr/bin/env python3
# rocketmq-node ACTION
# Answers a roll-out for the server in this container. The server's role is in the environment.
#   ready [--wait SECONDS] [--explain] [--without HOST]...   exits 0 when the server serves
#   may-stop    exits 0 when a stop loses nothing; 75 means ask again
#   hand-over   makes another broker the master before this broker stops
#   leads       exits 0 for the master of a group
#   readmit     lets controllers that lost their disks accept this broker; restart it by hand afterwards
#   describe    prints the software, its release and its role
import argparse, glob, os, socket, sys, time

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

CLUSTER, HOST, Trouble = remoting.CLUSTER, remoting.HOST, remoting.Trouble

ROLE = os.environ['ROLE']
GROUP = os.environ.get('BROKER_GROUP', '')
PORT = int(os.environ['PORT'])
CONTROLLERS = CLUSTER['controllers']
STORE = '/var/lib/rocketmq/store'
RUNTIME = 28

def own_address():
  return remoting.members(GROUP)[HOST]

def listens():
  try:
    socket.create_connection((CLUSTER['hosts'][HOST], PORT), 2).close()
    return True
  except OSError:
    return False

def serve_names(without):
  remoting.told('%s:%d' % (CLUSTER['hosts'][HOST], PORT), remoting.CLUSTER_INFO)
  if HOST in CONTROLLERS:
    remoting.told(CONTROLLERS[HOST], remoting.CONTROLLER_INFO)
    remoting.controller(without)

def knows(info, address):
  """Whether the controllers' `info` on a group includes the broker at `address`."""
  return bool(info) and address in remoting.addresses(info['inSyncReplicas']) + remoting.addresses(info['notInSyncReplicas'])

def serve_messages(without):
  own = own_address()
  for host, name_server in CLUSTER['nameServers'].items():
    if host not in without and own not in remoting.registered(name_server, GROUP).values():
      raise Trouble('%s is not registered at the name server of %s yet' % (GROUP, host))
  if CONTROLLERS:
    info = remoting.replicas(GROUP, without)
    if not knows(info, own):
      raise Trouble('the controllers do not know this copy of %s yet: if they have lost their disks, run rocketmq-node readmit here' % GROUP)
    remoting.leader(info, GROUP)
    if own not in remoting.addresses(info['inSyncReplicas']):
      raise Trouble('this copy of %s still lacks messages' % GROUP)
    return
  master = remoting.master_of(GROUP)
  if own != master and remoting.host_of(master) not in without and not remoting.copied_to(GROUP, own):
    raise Trouble('this slave of %s still lacks messages' % GROUP)

def serve(without):
  if not listens():
    raise Trouble(remoting.explained() or 'nobody listens on port %d' % PORT)
  remoting.take_password()
  if ROLE == 'name-server':
    serve_names(without)
  if ROLE == 'broker':
    serve_messages(without)

def patiently(options, work):
  deadline = time.monotonic() + options.wait
  while True:
    try:
      return work()
    except (OSError, Trouble):
      if time.monotonic() >= deadline:
        raise
      time.sleep(0.5)

def ready(options):
  patiently(options, lambda: serve(options.without))

def may_stop(_):
  if not listens():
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
  """
  Removes this broker's identity, since controllers refuse an identity that they do not know.
  They elect the first broker without an identity, whatever messages it lacks.
  """
  info = remoting.replicas(GROUP)
  if knows(info, own_address()):
    raise Trouble('the controllers know this broker')
  if not info:
    def has(address):
      table = remoting.told(address, RUNTIME, signed=True)['table']
      return table['brokerActive'] == 'true', int(table['commitLogMaxOffset'])
    brokers = dict((host, has(address)) for host, address in remoting.members(GROUP).items())
    first = max(brokers, key=brokers.get)
    if brokers[HOST] < brokers[first]:
      raise Trouble('%s leads %s or has more of its messages: begin there' % (first, GROUP))
  for path in glob.glob(STORE + '/brokerIdentity*') + glob.glob(STORE + '/epochFileCheckpoint*'):
    os.remove(path)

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
  'describe': describe}
parser = argparse.ArgumentParser()
parser.add_argument('action', choices=sorted(ACTIONS))
parser.add_argument('--wait', type=float, default=0)
parser.add_argument('--explain', action='store_true')
parser.add_argument('--without', action='append', default=[])
chosen = parser.parse_args()
remoting.main(lambda: ACTIONS[chosen.action](chosen))
