#!/usr/bin/env python3
# rocketmq-drill prepare | send | read | remove | mqadmin WORD...
# Uses a topic with one queue in the first group of brokers. `mqadmin` runs RocketMQ's tool with all rights.
import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER, Trouble

TOPIC = "cdktf-brokers-drill"
GROUP = next(iter(CLUSTER["groups"]))
SEND = 10


def mqadmin(*words: str) -> None:
    password = remoting.text_of(remoting.OWN_PASSWORD)
    login = {"accessKey": remoting.inner_user(password), "secretKey": password}
    with tempfile.TemporaryDirectory(dir="/run/rocketmq") as home:
        Path(home, "conf").mkdir()
        Path(home, "conf/tools.yml").write_text(json.dumps(login))
        java = ["java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", "/opt/rocketmq/lib/*"]
        variables = {"ROCKETMQ_HOME": home, "NAMESRV_ADDR": ";".join(CLUSTER["nameServers"].values())}
        tool = "org.apache.rocketmq.tools.command.MQAdminStartup"
        code = subprocess.call([*java, f"-Duser.home={home}", tool, *words], env=os.environ | variables)
    sys.exit(code)


def prepare() -> None:
    queues = {"readQueueNums": 1, "writeQueueNums": 1, "perm": 6, "topicSysFlag": 0, "order": "false"}
    fields = {"topic": TOPIC, "defaultTopic": "TBW102", "topicFilterType": "SINGLE_TAG", **queues}
    master = remoting.master_of(GROUP)
    # A slave copies topics only every few seconds.
    for address in dict.fromkeys([master, *remoting.members(GROUP).values()]):
        remoting.command(address, remoting.PROVIDE_TOPIC, fields)
    print(remoting.host_of(master), GROUP)


def send() -> None:
    place = {"producerGroup": TOPIC, "topic": TOPIC, "defaultTopic": "TBW102", "defaultTopicQueueNums": 1}
    for line in sys.stdin:
        fields = {**place, "queueId": 0, "sysFlag": 0, "flag": 0, "bornTimestamp": int(time.time() * 1000)}
        try:
            remoting.told(remoting.master_of(GROUP), SEND, fields, line.strip().encode(), signed=True)
        except (OSError, Trouble):
            print("no", flush=True)
        else:
            print("ok", flush=True)


ACTIONS: dict[str, Callable[..., None]] = {
    "prepare": prepare,
    "send": send,
    "read": lambda: mqadmin("printMsg", "-t", TOPIC),
    "remove": lambda: mqadmin("deleteTopic", "-c", CLUSTER["name"], "-t", TOPIC),
    "mqadmin": mqadmin,
}
remoting.main(lambda: ACTIONS[sys.argv[1]](*sys.argv[2:]))
