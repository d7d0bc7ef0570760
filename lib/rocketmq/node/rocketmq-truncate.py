#!/usr/bin/env python3
# rocketmq-truncate DIRECTORY: has a broker whose master the controllers choose forget the end of its log, whose store is in DIRECTORY, before it
# starts to copy from another one, which may lack that end. RocketMQ itself cuts it off later, leaves its bytes in the file, and takes them for messages of
# the new master at the next start (docs/decisions/0017-a-copy-forgets-what-nobody-confirmed.md).
import glob, mmap, os, shutil, struct, subprocess, sys, time

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

STORE, GROUP = sys.argv[1], os.environ['BROKER_GROUP']
LOG = STORE + '/commitlog'
# By what the controllers know this broker.
IDENTITY = STORE + '/brokerIdentity'
# When each master began, as lines EPOCH-OFFSET below their number and a checksum, 0 for none.
EPOCHS = STORE + '/epochFileCheckpoint'
# Times and offsets, and where in it the one is up to which all brokers in sync had the log.
CHECKPOINT, CONFIRMED = STORE + '/checkpoint', 32
# Begin of a message, after its length.
MAGIC = (0xdaa320a7, 0xdaa320ab)
# How long a broker waits for each one that may start as well and lead, in seconds: more than that needs for its start.
PATIENCE = 30

def epochs():
  """Each master's number and the offset where it began, as far as this broker knows."""
  return [tuple(int(part) for part in line.split('-')) for line in remoting.text_of(EPOCHS).splitlines()[2:]]

def follows():
  """
  Whether another broker leads and does without this one. One that others count on may have to lead, and keeps all it has: of those that start
  together, the last master does so first.
  """
  own, since = int(remoting.text_of(IDENTITY).split('#')[2]), time.monotonic()
  while True:
    try:
      info = remoting.replicas(GROUP)
      # Controllers that have lost their disks know less than this broker.
      if not info or info.get('masterBrokerId') == own or info['masterEpoch'] < max(epochs())[0]:
        return False
      master, synced = info.get('masterBrokerId'), dict((copy['brokerId'], copy.get('alive')) for copy in info['inSyncReplicas'])
      if own not in synced and own not in [copy['brokerId'] for copy in info['notInSyncReplicas']]:
        return False
      if synced.get(master):
        if own not in synced:
          return True
      elif own in synced and time.monotonic() - since >= PATIENCE * sorted(synced, key=lambda copy: (copy != master, copy)).index(own):
        return False
      remoting.explain('%s waits for its master, which may lack the last messages of this copy: start the other hosts' % GROUP)
    except (OSError, remoting.Trouble) as trouble:
      remoting.explain('%s waits for the controllers: %s' % (GROUP, trouble))
    time.sleep(0.2)

def files():
  """Path, first offset and size of each file of the log."""
  return [(path, int(os.path.basename(path)), os.path.getsize(path)) for path in sorted(glob.glob(LOG + '/*'))]

def confirmed():
  """End of the last whole message that all brokers in sync had."""
  with open(CHECKPOINT, 'rb') as file:
    end, = struct.unpack_from('>q', file.read(), CONFIRMED)
  for path, begin, size in files():
    if begin <= end < begin + size:
      with open(path, 'rb') as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as log:
        place = 0
        while place + 8 <= size:
          length, magic = struct.unpack_from('>II', log, place)
          if magic not in MAGIC or length < 8 or begin + place + length > end:
            break
          place += length
      return begin + place
  return end

def forget_after(end):
  """May be ended at any point, and begun again."""
  for path, begin, size in files():
    if begin >= end:
      os.remove(path)
    elif begin + size > end:
      subprocess.check_call(['fallocate', '--punch-hole', '--offset', str(end - begin), '--length', str(begin + size - end), path])
  # Without a log there is nothing that a master began.
  kept = ['%d-%d' % epoch for epoch in epochs() if epoch[1] < end and files()]
  with open(EPOCHS + '.new', 'w') as file:
    file.write('\n'.join([str(len(kept)), '0'] + kept + ['']))
  shutil.chown(EPOCHS + '.new', 'rocketmq', 'rocketmq')
  # The broker reads its former content where there is none in the file.
  if os.path.exists(EPOCHS + '.bak'):
    os.remove(EPOCHS + '.bak')
  os.replace(EPOCHS + '.new', EPOCHS)

def truncate():
  # One that has not been a copy yet has nothing to forget.
  if all(os.path.exists(path) and os.path.getsize(path) for path in (IDENTITY, EPOCHS, CHECKPOINT)) and epochs() and follows():
    forget_after(confirmed())
  remoting.explain('')

remoting.main(truncate)
