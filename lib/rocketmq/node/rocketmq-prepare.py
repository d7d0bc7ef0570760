#!/usr/bin/env python3
# rocketmq-prepare ACTION: what the entry point needs before the server starts.
#   password   has the brokers know the servers' user of a changed password, and prints its name
#   logs       has the server keep less of its logs
#   masters    exits 0 once a master answers and has the topic of the proxies: a proxy ends that cannot make it within 3 s
import glob, os, re, sys, zipfile

sys.dont_write_bytecode = True
import rocketmq_remoting as remoting

# As the proxies make it.
TOPIC = {'topic': 'DefaultHeartBeatSyncerTopic', 'defaultTopic': 'TBW102', 'readQueueNums': 1, 'writeQueueNums': 1, 'perm': 6,
  'topicFilterType': 'SINGLE_TAG', 'topicSysFlag': 0, 'order': 'false'}

def password() -> None:
  print(remoting.take_password())

def logs() -> None:
  """By RocketMQ's own rules a server writes up to 9 GB, on the disk of the messages; 18 logs of three such files each are 540 MB at most."""
  archive, = glob.glob('/opt/rocketmq/lib/rocketmq-proxy-*.jar')
  # Every server finds those of the proxies first.
  rules = zipfile.ZipFile(archive).read('rmq.proxy.logback.xml').decode()
  os.makedirs('/opt/rocketmq/conf', exist_ok=True)
  with open('/opt/rocketmq/conf/rmq.logback.xml', 'w') as file:
    file.write(re.sub(r'(?<=<maxIndex>)\d+', '2', re.sub(r'(?<=<maxFileSize>)\w+', '10MB', rules)))

def masters() -> None:
  known, provided = set(), 0
  for name_server in remoting.CLUSTER['nameServers'].values():
    try:
      known |= {remoting.registered(name_server, group).get('0') for group in remoting.CLUSTER['groups']} - {None}
    except (OSError, remoting.Trouble):
      pass
  for address in known:
    try:
      if not remoting.topic_on(address, TOPIC['topic']):
        remoting.command(address, remoting.PROVIDE_TOPIC, TOPIC)
      provided += 1
    except (OSError, remoting.Trouble):
      pass
  if not provided:
    raise remoting.Trouble('no name server knows a master that answers')

remoting.main({'password': password, 'logs': logs, 'masters': masters}[sys.argv[1]])
