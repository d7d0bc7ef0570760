# Prints as JSON the properties that RocketMQ's servers can set, by server and kind of value.
# The argument is the folder with the archives. Reads class files, since the image has no compiler.
import io
import json
import struct
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path

AUTH = 'auth/config/AuthConfig'
CLASSES = {
  'broker': ['common/BrokerConfig', 'common/BrokerIdentity', 'store/config/MessageStoreConfig', AUTH,
    'remoting/netty/NettyServerConfig', 'remoting/netty/NettyClientConfig', 'tieredstore/MessageStoreConfig'],
  'proxy': ['proxy/config/ProxyConfig', AUTH],
}
KINDS = {'I': 'int', 'J': 'long', 'D': 'decimal', 'F': 'decimal', 'Z': 'flag', 'String': 'text',
  'Integer': 'int', 'Long': 'long', 'Double': 'decimal', 'Boolean': 'flag'}
# Bytes of a constant by its tag, apart from strings. Four is the default.
SIZES = {5: 8, 6: 8, 7: 2, 8: 2, 15: 3, 16: 2, 19: 2, 20: 2}

def methods(data: bytes) -> Iterator[tuple[str, str]]:
  """Lists the name and descriptor of each public method."""
  stream = io.BytesIO(data[8:])
  def short() -> int:
    return int.from_bytes(stream.read(2))
  count, texts = short(), ['']
  while len(texts) < count:
    tag = stream.read(1)[0]
    text = stream.read(short() if tag == 1 else SIZES.get(tag, 4)).decode(errors='replace')
    texts += [text] * (2 if tag in (5, 6) else 1)
  stream.read(6)
  stream.read(2 * short())
  for is_method in (False, True):
    for _ in range(short()):
      flags, name, descriptor, attributes = struct.unpack('>4H', stream.read(8))
      for _ in range(attributes):
        stream.read(int.from_bytes(stream.read(6)[2:]))
      if is_method and flags & 1:
        yield texts[name], texts[descriptor]

def class_file(name: str) -> bytes:
  path = f'org/apache/rocketmq/{name}.class'
  archives = map(zipfile.ZipFile, Path(sys.argv[1]).glob('rocketmq-*.jar'))
  return next(archive.read(path) for archive in archives if path in archive.namelist())

def properties(server: str) -> dict[str, str]:
  kinds = {}
  for name, descriptor in [method for each in CLASSES[server] for method in methods(class_file(each))]:
    # A broker skips setters of other types. A proxy reads any type from JSON.
    taken = descriptor[1:].split(')')[0].rstrip(';').split('/')[-1]
    kind = KINDS.get(taken, 'text' if server == 'proxy' else None)
    if name.startswith('set') and kind:
      kinds[name[3].lower() + name[4:]] = kind
  return kinds

print(json.dumps({server: properties(server) for server in CLASSES}))
