#!/usr/bin/env python3
# rocketmq-refill DIRECTORY: completes the log of a fixed master, whose store is in DIRECTORY, before it starts: all of it on an empty disk, its end
# where the last stop was none, since a power cut takes what was in memory alone. Its slaves have it. A master that starts without it gives other
# messages the places that they have filled: neither ever gets the other's, and both confirm them.
import glob, os, re, shutil, socket, struct, sys, time

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

STORE, GROUP = sys.argv[1], os.environ['BROKER_GROUP']
LOG = STORE + '/commitlog'
# RocketMQ has it while it runs, and reads its log again where it is left.
UNCLEAN = STORE + '/abort'
# It has it until the log has been filled.
UNFILLED = STORE + '/unfilled'
RUNTIME = 28
# More than a broker takes in the half a second after which it writes.
UNWRITTEN = 64 << 20
# How long slaves are waited for by a master that has its messages, but for the last ones. One without any waits as long as it takes.
PATIENCE = 60

def file_size():
  """Bytes of a file of the log."""
  with open('/run/rocketmq/broker.conf') as file:
    chosen = re.search(r'^mappedFileSizeCommitLog=(\d+)', file.read(), re.MULTILINE)
  return int(chosen.group(1)) if chosen else 1 << 30

def written():
  """Offset up to which this disk has the log for sure. Files that are made in advance are holes."""
  for path in sorted(glob.glob(LOG + '/*'), reverse=True):
    with open(path, 'rb') as file:
      end = os.lseek(file.fileno(), 0, os.SEEK_HOLE)
    if end > 0:
      return max(0, int(os.path.basename(path)) + end - UNWRITTEN)
  return 0

def offsets(address):
  """Where the log of a broker begins and ends."""
  table = remoting.told(address, RUNTIME, signed=True)['table']
  return int(table['commitLogMinOffset']), int(table['commitLogMaxOffset'])

def longest_of(slaves, patience):
  """The slave with the longest log, its begin and its end. All are asked."""
  known, since = {}, time.monotonic()
  while len(known) < len(slaves):
    for host in set(slaves).difference(known):
      try:
        known[host] = (slaves[host],) + offsets(slaves[host])
      except (OSError, remoting.Trouble):
        remoting.explain('%s waits for its copy on %s, which may have messages that this disk lacks: start that host' % (GROUP, host))
    if time.monotonic() - since > patience:
      break
    time.sleep(0.2)
  return max(known.values(), key=lambda slave: slave[2], default=('', 0, 0))

def exactly(stream, count):
  data = stream.read(count)
  if len(data) < count:
    raise OSError('the connection has ended')
  return data

def copy(address, begin, end):
  """Gets a part of the log as a slave does: it tells how much it has, and gets offset, length and bytes from there on."""
  size, files = file_size(), {}
  host, port = address.rsplit(':', 1)
  with socket.create_connection((host, int(port) + 1), 10) as connection:
    stream = connection.makefile('rb')
    connection.sendall(struct.pack('>q', begin))
    while begin < end:
      offset, length = struct.unpack('>qi', exactly(stream, 12))
      place = offset % size
      path = '%s/%020d' % (LOG, offset - place)
      if path not in files:
        files[path] = os.open(path, os.O_RDWR | os.O_CREAT, 0o644)
        os.truncate(path, size)
      os.pwrite(files[path], exactly(stream, length), place)
      begin = offset + length
      connection.sendall(struct.pack('>q', begin))

def refill():
  is_empty = os.path.exists(UNFILLED) or not glob.glob(LOG + '/*')
  if not is_empty and not os.path.exists(UNCLEAN):
    return
  slaves = dict((host, address) for host, address in remoting.members(GROUP).items() if host != remoting.HOST)
  address, first, end = longest_of(slaves, float('inf') if is_empty else PATIENCE)
  begin = max(written(), first)
  if begin < end:
    remoting.explain('%s gets its messages from %s' % (GROUP, remoting.host_of(address)))
    os.makedirs(LOG, exist_ok=True)
    for mark in [UNCLEAN] + ([UNFILLED] if is_empty else []):
      open(mark, 'a').close()
    copy(address, begin, end)
    for path in [STORE, UNCLEAN, LOG] + glob.glob(LOG + '/*'):
      shutil.chown(path, 'rocketmq', 'rocketmq')
  if os.path.exists(UNFILLED):
    os.remove(UNFILLED)
  remoting.explain('')

remoting.main(refill)
