#!/usr/bin/env python3
# Changes two steps of the store of RocketMQ 5.5 by which confirmed messages are lost. The argument is the folder with the archives. Ends with 1 where
# a step is not found as it is known: see whether that release still needs the change.
import glob
import os
import sys
import zipfile

HA = 'org/apache/rocketmq/store/ha/'
# A master whose copy is gone asks the controllers whether it may go on alone, and goes on without their answer
# (docs/contributing/decisions.md#rocketmq-masters). In `removeConnection`: notifySyncStateSetChanged(left); and then
# syncStateSet.clear(); syncStateSet.addAll(left);
ASKS = bytes.fromhex('b60037')
GOES_ON = bytes.fromhex('2ab40011 b900380100 2ab40011 2d b900390200 57')
DOES_NOTHING = bytes(len(GOES_ON))
STEPS = {
  HA + 'autoswitch/AutoSwitchHAService.class': (ASKS + GOES_ON, ASKS + DOES_NOTHING),
  # A fixed master sends a slave with an empty disk the last file of its log alone, and this way all files
  # (docs/contributing/decisions.md#rocketmq-refill). The only call of that name is the one that finds where to begin.
  HA + 'DefaultHAConnection$WriteSocketService.class': (b'getMaxOffset', b'getMinOffset'),
}

archive, = glob.glob(os.path.join(sys.argv[1], 'rocketmq-store-*.jar'))
with zipfile.ZipFile(archive) as old, zipfile.ZipFile(archive + '.new', 'w') as new:
  for entry in old.infolist():
    data = old.read(entry)
    if entry.filename in STEPS:
      known, changed = STEPS.pop(entry.filename)
      if data.count(known) != 1:
        sys.exit('%s of %s is not the one that is known' % (entry.filename, os.path.basename(archive)))
      data = data.replace(known, changed)
    new.writestr(entry, data, zipfile.ZIP_DEFLATED)
if STEPS:
  sys.exit('%s lacks %s' % (os.path.basename(archive), ', '.join(STEPS)))
os.replace(archive + '.new', archive)
