#!/usr/bin/env -S python3 -B
# Decides by the brokers' logs whether this broker may start under controllers, and prepares its disk.
# The controllers know only who was in sync. They would elect a broker whose log has since been lost.
# See docs/contributing/decisions.md#rocketmq-recovery.
import re
import socket
import time
import zlib

import rocketmq_remoting as remoting
import rocketmq_store as store
from rocketmq_peers import hosts
from rocketmq_remoting import Told, Trouble
from rocketmq_store import GROUP, MEMBERS, OWN, STORE

# Identifies this broker to the controllers, as CLUSTER#GROUP#ID.
IDENTITY = STORE / 'brokerIdentity'
# Where each master began: a line count, a checksum (0 for none), then lines EPOCH-OFFSET.
EPOCHS = STORE / 'epochFileCheckpoint'
# Seconds that an in-sync broker waits for silent ones, which may have more.
PATIENCE = 30
FORGET_GROUP, TAKE_ID = 1011, 1013

def epochs() -> list[tuple[int, int]]:
  """Lists each master's epoch and first offset. The broker falls back to the backup of an empty file."""
  text = remoting.text_if_any(EPOCHS) or remoting.text_if_any(EPOCHS.with_suffix('.bak'))
  return [(int(line.split('-')[0]), int(line.split('-')[1])) for line in text.splitlines()[2:]]

def write_epochs(wanted: list[tuple[int, int]]) -> None:
  if wanted != epochs():
    new = EPOCHS.with_suffix('.new')
    new.write_text(f'{len(wanted)}\n0\n' + ''.join(f'{epoch}-{start}\n' for epoch, start in wanted))
    store.hand_to_broker(new)
    EPOCHS.with_suffix('.bak').unlink(True)
    new.replace(EPOCHS)

def confirmed(unknown: int) -> int:
  """Returns an offset that all in-sync brokers had reached, up to a minute before the stop."""
  path = STORE / 'checkpoint'
  field = path.read_bytes()[32:40] if path.exists() else b''
  return int.from_bytes(field, 'big', signed=True) if field else unknown

def state(known: list[tuple[int, int]], end: int) -> Told:
  """Describes a log. Of two logs, that whose last master began later is newer, or else the longer."""
  starts = [start for _, start in known if start <= end]
  return {'end': end, 'start': max(starts, default=-1) if end else 0, 'epoch': max(known, default=[0])[0]}

def ids(copies: list[Told]) -> list[tuple[int, str]]:
  return [(copy['brokerId'], copy['brokerAddress']) for copy in copies]

def is_written_by(master: str, message: bytes) -> bool:
  """Whether `master` has stored `message`. Delayed and committed ones keep their first broker's address."""
  is_copied = message[39] & 0xc or re.search(b'REAL_TOPIC|TIMER_', message)
  host, port = master.split(':')
  return not is_copied and socket.inet_aton(host) + int(port).to_bytes(4) in message[64:84]

def follow(info: Told) -> None:
  """
  Erases the unconfirmed messages that the master lacks. RocketMQ would leave their bytes in the file.
  At its next start it would take them for messages of the new master.
  """
  master = info['masterAddress']
  # A master that lacks its own messages has lost them, and may have confirmed them.
  is_suspect = END and is_written_by(master, LAST[1])
  end = store.shared_end(master, LAST, END if is_suspect else confirmed(END)) if END else 0
  theirs = remoting.epochs(master) if end else []
  store.forget_after(end)
  write_epochs([epoch for epoch in theirs if epoch[1] < end])
  if (ID, OWN) not in ids(info['notInSyncReplicas']):
    forget_identity()

def forget_identity() -> None:
  for path in STORE.glob('brokerIdentity*'):
    path.unlink()

def lead(epoch: int) -> None:
  """Makes the next epoch exceed `epoch`. The copies of a master that takes an epoch twice cut it off."""
  if END:
    kept = [its for its in epochs() if its[1] < END] or [(0, END)]
    # A master sends no message from before its first epoch.
    write_epochs([(kept[0][0], min(kept[0][1], store.files()[0][0])), *kept[1:]])
  for _ in range(epoch + 1 - remoting.copies(GROUP)['masterEpoch']):
    remoting.elect(GROUP, -1)
  info = remoting.copies(GROUP)
  if info['masterEpoch'] <= epoch or info.get('masterAddress'):
    raise Trouble(f'{GROUP} waits for an election')

def found_again(epoch: int) -> None:
  """Makes the controllers know this broker alone. Safe to interrupt and repeat."""
  leader, names = remoting.controller(), {'clusterName': remoting.CLUSTER['name'], 'brokerName': GROUP}
  remoting.ask(leader, FORGET_GROUP, {**names, 'isCleanLivingBroker': True})
  forget_identity()
  if END:
    IDENTITY.write_text(f'{remoting.CLUSTER["name"]}#{GROUP}#1')
    store.hand_to_broker(IDENTITY)
    remoting.told(leader, TAKE_ID, {**names, 'appliedBrokerId': 1, 'registerCheckCode': OWN + ';0'})
    remoting.elect(GROUP, 1)
    lead(max(epoch, 1))
  else:
    write_epochs([])

def is_unlike(log: Told) -> bool:
  """Whether a waiting broker's log is shorter than this one, yet no part of it."""
  return 'last' in log and log['end'] < END and zlib.crc32(store.last_message(log['end'])[1]) != log['last']

def choose(info: Told, waited: float) -> None:
  """Prepares this broker to lead a group without a master. Raises Trouble while it must wait."""
  present = PEERS.ask(MEMBERS)
  for address in present:
    if 'address' not in present[address]:
      end = remoting.told(address, remoting.EPOCHS, signed=True)['maxOffset']
      present[address].update(state(remoting.epochs(address), end))
  logs = {address: its for address, its in PEERS.recent(MEMBERS).items() if 'end' in its}
  if len(logs) == len(MEMBERS) and all(its.get('lost') and not its['end'] for its in logs.values()):
    raise Trouble(PEERS.facts['lost'])
  # In a new group, any broker may lead.
  if not info and len(logs) == len(MEMBERS) and not any(its['end'] or its['epoch'] for its in logs.values()):
    forget_identity()
    return
  epoch = max(its['epoch'] for its in logs.values())
  # Controllers that have lost disks may know less than the brokers.
  synced = ids(info['inSyncReplicas']) if info and info['masterEpoch'] >= epoch else []
  whole = [address for number, address in synced
    if address in logs and logs[address]['end'] and logs[address].get('id', number) == number]
  # Leftovers of a cut may make a former master's log seem longer than that of an in-sync broker.
  if OWN not in whole and any(is_unlike(logs[address]) for address in whole):
    PEERS.facts['end'] = logs[OWN]['end'] = min(END, *(logs[address]['end'] for address in whole))
  by_epoch = all(its['start'] >= 0 for its in logs.values())
  best = max(logs, key=lambda its: (by_epoch and logs[its]['start'], logs[its]['end'], its in whole))
  silent = [address for address in MEMBERS if address not in present]
  # Tells running brokers to advise their restart.
  PEERS.facts['needsAll'] = not silent and best not in whole and bool(synced or logs[best]['end'])
  if best != OWN and (best in whole or best in silent or not silent):
    raise Trouble(f'{GROUP} has no master, and waits for its copy on {hosts([best])} to lead')
  # An in-sync broker has all confirmed messages, unless its log is shorter than it was.
  if silent and (best not in whole or waited < PATIENCE or confirmed(0) > END):
    raise Trouble(f'{GROUP} has no master, and waits for its copies on {hosts(silent)}: start these hosts')
  if best in whole:
    if info.get('masterBrokerId') == ID:
      lead(info['masterEpoch'])
    return
  if running := [address for address in present if 'address' not in present[address]]:
    raise Trouble(f'{GROUP} waits for a restart of its copies on {hosts(running)}: follow their status')
  if END and not whole and (empty := [address for address in logs if not logs[address]['end']]):
    store.ask_consent('lead', f'{GROUP} has lost its log on {hosts(empty)}, with the messages that no other '
      f'copy had. Bring that disk back, or to go on with all that is left, run {remoting.NODE} lead')
  found_again(epoch)

def prepare(info: Told, waited: float) -> None:
  """Raises Trouble while this broker must not start."""
  synced = info.get('inSyncReplicas', [])
  alive = [copy['brokerAddress'] for copy in synced if copy.get('alive')]
  if not alive or info['masterEpoch'] < PEERS.facts['epoch']:
    return choose(info, waited)
  PEERS.facts['needsAll'] = False
  if info.get('masterAddress') not in alive or OWN in alive or (ID, OWN) in ids(synced):
    raise Trouble(f'{GROUP} waits for its master to notice that this copy has stopped')
  follow(info)

def start() -> None:
  since = time.monotonic()
  while True:
    info, PEERS.facts['lost'] = None, store.lost()
    try:
      info = remoting.replicas(GROUP)
      prepare(info, time.monotonic() - since)
      break
    except (OSError, Trouble) as trouble:
      remoting.explain(str(trouble))
    if info is None:
      since = time.monotonic()
    time.sleep(0.3)
  store.finish(PEERS)

LAST = store.last_message()
END = LAST[0] + len(LAST[1])
ID = int(remoting.text_if_any(IDENTITY).rpartition('#')[2] or 0)
PEERS = store.meet_peers({**state(epochs(), END), 'id': ID, 'last': zlib.crc32(LAST[1]),
  'lost': store.lost()})
remoting.main(start)
