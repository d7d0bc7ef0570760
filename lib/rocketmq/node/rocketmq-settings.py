#!/usr/bin/env -S python3 -B
# rocketmq-settings ACTION
# Compares new settings with the running broker in this container, and with its disk.
#   check NAME=VALUE...   exits 0 when these settings keep all messages
#                         fileReservedTime is among them only where the code names no retention
#   reload                gives the broker the retention that the code sets, if that has changed
import sys
from collections.abc import Iterator
from pathlib import Path

import rocketmq_remoting as remoting
import rocketmq_retention_record as record
from rocketmq_retention import HOURS
from rocketmq_store import CONFIGURATION, GROUP, OWN, STORE, setting

DECLARED = Path('/etc/rocketmq/retention-hours')
# Finds the files whose size a property sets. A broker does not start on files of another size.
FILES = {
  'mappedFileSizeCommitLog': 'commitlog/[0-9]*',
  'mappedFileSizeConsumeQueue': 'consumequeue/*/*/[0-9]*',
  'mappedFileSizeTimerLog': 'timerlog/[0-9]*',
}

def problems(new: dict[str, str]) -> Iterator[str]:
  held = setting('fileReservedTime', 0)
  hours = int(new.get('fileReservedTime', held))
  # A broker keeps a retention that was raised by hand. One that is removed from the code needs a decision.
  if held > hours and DECLARED.exists():
    yield (f'{GROUP} keeps messages for {held} hours, and the default of {hours} would delete older ones: '
      f'add retentionHours: {held}, or retentionHours: {hours} to delete them')
  for name, pattern in FILES.items():
    held = next((size for path in STORE.glob(pattern) if (size := path.stat().st_size)), 0)
    # RocketMQ rounds a queue's file up to whole entries.
    if held and not 0 <= held - int(new[name]) < (20 if name.endswith('Queue') else 1):
      yield (f'{GROUP} has files of {held} bytes, and would not start with {new[name]}: '
        f'add {name}: {held} to settings')
  held = setting('timerPrecisionMs', 1000)
  if int(new['timerPrecisionMs']) != held:
    yield (f'{GROUP} would lose its delayed messages with another precision: '
      f'add timerPrecisionMs: {held} to settings')
  was_elected = 'enableControllerMode=true' in CONFIGURATION.read_text('latin-1').splitlines()
  if was_elected != (new['enableControllerMode'] == 'true'):
    kept = "'controllers'" if was_elected else "'sync' or 'async'"
    yield (f'{GROUP} would have two masters while switching between elected and fixed ones: '
      f'keep replication {kept}, or move the clients to a second cluster')

def check() -> None:
  # A roll-out appends a folder.
  new = dict(word.split('=', 1) for word in sys.argv[2:] if '=' in word)
  if sentences := list(problems(new)):
    raise remoting.Trouble('; '.join(sentences))

def reload() -> None:
  hours = remoting.text_if_any(DECLARED).strip()
  applied = record.read_applied()
  # A broker that does not run yet reads the file at its start.
  if applied is not None and hours not in ('', applied.get(HOURS)) and remoting.listens(OWN):
    remoting.configure(OWN, f'{HOURS}={hours}')
    record.mark_applied({**applied, HOURS: hours})

remoting.main({'check': check, 'reload': reload}[sys.argv[1]])
