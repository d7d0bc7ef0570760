#!/usr/bin/env python3
# rocketmq-refill DIRECTORY
# Completes a fixed master's log from its slaves before the master starts. DIRECTORY is the store. An empty
# disk gets the whole log. An unclean stop needs the log's end, since a power cut loses unflushed data.
# Otherwise the master would write new messages at offsets that its slaves have already filled. Neither side
# would get the other's messages, yet both would confirm them.
import glob, os, re, shutil, socket, struct, sys, time

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

STORE, GROUP = sys.argv[1], os.environ['BROKER_GROUP']
LOG = STORE + '/commitlog'
# Exists while RocketMQ runs. If it is left over, RocketMQ rereads its log.
UNCLEAN = STORE + '/abort'
# Exists until the log has been filled.
UNFILLED = STORE + '/unfilled'
RUNTIME = 28
# More bytes than a broker receives in the half second between flushes.
UNWRITTEN = 64 << 20
# Seconds that a master waits for slaves if it lacks only its last messages. An empty master waits for ever.
PATIENCE = 60

def file_size():
  """Returns the size of a log file in bytes."""
  with open('/run/rocketmq/broker.conf') as file:
    chosen = re.search(r'^mappedFileSizeCommitLog=(\d+)', file.read(), re.MULTILINE)
  return int(chosen.group(1)) if chosen else 1 << 30

def written():
  """Returns the offset up to which this disk surely has the log. Preallocated files are holes."""
  for path in sorted(glob.glob(LOG + '/*'), reverse=True):
    with open(path, 'rb') as file:
      end = os.lseek(file.fileno(), 0, os.SEEK_HOLE)
    if end > 0:
      return max(0, int(os.path.basename(path)) + end - UNWRITTEN)
  return 0

def offsets(address):
  """Returns where a broker's log begins and ends."""
  table = remoting.told(address, RUNTIME, signed=True)['table']
  return int(table['commitLogMinOffset']), int(table['commitLogMaxOffset'])

def longest_of(slaves, patience):
  """Asks all slaves, and returns the address, first offset and end of the longest log."""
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
  """Copies part of the log like a slave: reports its offset, then receives offset, length and bytes."""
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
