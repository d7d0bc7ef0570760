#!/usr/bin/env python3
# rocketmq-truncate DIRECTORY
# Cuts off the end of a broker's log before the broker follows an elected master, which may lack that end.
# DIRECTORY is the store. RocketMQ cuts the log later too, but leaves the bytes in the file. At the next start
# it takes them for messages of the new master. See docs/contributing/decisions.md#rocketmq-truncation.
import glob, mmap, os, shutil, struct, subprocess, sys, time

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

STORE, GROUP = sys.argv[1], os.environ['BROKER_GROUP']
LOG = STORE + '/commitlog'
# Identifies this broker to the controllers.
IDENTITY = STORE + '/brokerIdentity'
# Where each master began: a line count, a checksum (0 for none), then lines EPOCH-OFFSET.
EPOCHS = STORE + '/epochFileCheckpoint'
# A file of times and offsets, and the position in it of the offset that all in-sync brokers had reached.
CHECKPOINT, CONFIRMED = STORE + '/checkpoint', 32
# Marks the start of a message, after its length.
MAGIC = (0xdaa320a7, 0xdaa320ab)
# Seconds to wait for each other broker that may start and lead. This is longer than a start takes.
PATIENCE = 30

def epochs():
  """Lists each master's epoch and first offset, as far as this broker knows."""
  return [tuple(int(part) for part in line.split('-')) for line in remoting.text_of(EPOCHS).splitlines()[2:]]

def follows():
  """
  Whether another broker leads without this broker. An in-sync broker may have to lead, so it keeps its whole
  log. Among brokers that start together, the last master leads first.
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
  """Lists the path, first offset and size of each log file."""
  return [(path, int(os.path.basename(path)), os.path.getsize(path)) for path in sorted(glob.glob(LOG + '/*'))]

def confirmed():
  """Returns the end of the last whole message that all in-sync brokers had."""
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
  """Erases the log after `end`. Safe to interrupt and repeat."""
  for path, begin, size in files():
    if begin >= end:
      os.remove(path)
    elif begin + size > end:
      subprocess.check_call(['fallocate', '--punch-hole', '--offset', str(end - begin), '--length', str(begin + size - end), path])
  # An empty log has no epochs.
  kept = ['%d-%d' % epoch for epoch in epochs() if epoch[1] < end and files()]
  with open(EPOCHS + '.new', 'w') as file:
    file.write('\n'.join([str(len(kept)), '0'] + kept + ['']))
  shutil.chown(EPOCHS + '.new', 'rocketmq', 'rocketmq')
  # The broker falls back to the backup when the file is empty.
  if os.path.exists(EPOCHS + '.bak'):
    os.remove(EPOCHS + '.bak')
  os.replace(EPOCHS + '.new', EPOCHS)

def truncate():
  # A broker that has never been a copy has nothing to erase.
  if all(os.path.exists(path) and os.path.getsize(path) for path in (IDENTITY, EPOCHS, CHECKPOINT)) and epochs() and follows():
    forget_after(confirmed())
  remoting.explain('')

remoting.main(truncate)
