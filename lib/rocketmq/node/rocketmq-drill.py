#!/usr/bin/env python3
# rocketmq-drill prepare | send | read | remove
# Sends to one queue of the first broker group. Most messages wait inside the broker before they count as
# received. `send` also consumes, and `read` keeps consuming in the same container until all have arrived.
import contextlib
import json
import socket
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER, Told, Trouble

# Names the topic, its consumer group and its producer group.
NAME = "cdktf-brokers-drill"
TOPICS = [NAME, f"%DLQ%{NAME}"]
# A slave that stands in for its master writes to the other groups, so all groups have the topics.
GROUPS = list(CLUSTER["groups"])
SEND, HEARTBEAT, SEND_BACK, END_TRANSACTION, CHECK_TRANSACTION = 10, 34, 36, 37, 39
PROVIDE_GROUP, DELETE_GROUP, DELETE_TOPIC, DELETE_ROUTE = 200, 207, 215, 216
POP, ACKNOWLEDGE, CHANGE_INVISIBLE_TIME = 200050, 200051, 200053
PREPARED, COMMIT = 4, 8
WAIT_MILLISECONDS = 10_000
# A broker checks an open transaction every 30 s, and a busy one has delivered a delay level 100 s late.
QUIET_SECONDS = 180
TRANSACTION = {"TRAN_MSG": "true", "PGROUP": NAME}
# Messages take these kinds in turn, with these properties.
KINDS: dict[str, Told] = {
    "plain": {},
    "delayed": {"TIMER_DELAY_MS": WAIT_MILLISECONDS},
    "delay level": {"DELAY": 3},
    "unacknowledged": {},
    "retried": {},
    "dead letter": {},
    "committed": TRANSACTION,
    "left open": TRANSACTION,
}
CONFIRMED, RECEIVED = Path("/run/rocketmq/drill-confirmed"), Path("/run/rocketmq/drill-received")


def kind_of(message: str) -> str:
    return list(KINDS)[int(message.rpartition("-")[2]) % len(KINDS)]


def note(path: Path, message: str) -> None:
    with path.open("a") as file:
        file.write(f"{message}\n")


def brokers() -> list[str]:
    """Lists the masters first, since slaves copy their topics and groups."""
    return list(dict.fromkeys([*map(remoting.master_of, GROUPS), *remoting.brokers()]))


def prepare() -> None:
    queues = {"readQueueNums": 1, "writeQueueNums": 1, "perm": 6, "topicSysFlag": 0, "order": "false"}
    fields = {"defaultTopic": "TBW102", "topicFilterType": "SINGLE_TAG", **queues}
    for address in brokers():
        remoting.command(address, PROVIDE_GROUP, {}, {"groupName": NAME})
        for topic in TOPICS:
            remoting.command(address, remoting.PROVIDE_TOPIC, {"topic": topic, **fields})
    print(remoting.host_of(remoting.master_of(GROUPS[0])), GROUPS[0])


def commit(master: str, half: Told) -> None:
    fields = {name: half[name] for name in ("tranStateTableOffset", "commitLogOffset", "msgId")}
    fields |= {"topic": NAME, "producerGroup": NAME, "commitOrRollback": COMMIT}
    remoting.told(master, END_TRANSACTION, fields, signed=True)


def publish(message: str) -> None:
    kind, master = kind_of(message), remoting.master_of(GROUPS[0])
    properties = "".join(
        f"{name}\1{value}\2" for name, value in (KINDS[kind] | {"UNIQ_KEY": message}).items()
    )
    fields = {"producerGroup": NAME, "topic": NAME, "defaultTopic": "TBW102", "defaultTopicQueueNums": 1}
    fields |= {"queueId": 0, "flag": 0, "bornTimestamp": int(time.time() * 1000), "properties": properties}
    fields["sysFlag"] = PREPARED if KINDS[kind] == TRANSACTION else 0
    sent = remoting.told(master, SEND, fields, message.encode(), signed=True)
    if kind == "committed":
        offsets = {
            "tranStateTableOffset": sent["queueOffset"],
            "commitLogOffset": int(sent["msgId"][-16:], 16),
        }
        commit(master, sent | offsets)


def answer_checks(master: str) -> None:
    """Registers as a producer, and commits each transaction that the master asks about."""
    host, port = master.split(":")
    producer = {"clientID": NAME, "producerDataSet": [{"groupName": NAME}], "consumerDataSet": []}
    with socket.create_connection((host, int(port)), 20) as connection, connection.makefile("rb") as stream:
        connection.sendall(remoting.frame(HEARTBEAT, {}, json.dumps(producer).encode(), signed=True))
        while data := stream.read(int.from_bytes(stream.read(4), "big")):
            header = json.loads(data[4 : 4 + int.from_bytes(data[1:4], "big")])
            if header["code"] == CHECK_TRANSACTION:
                commit(master, header["extFields"])


def consume(master: str, group: str, topic: str) -> None:
    """Takes one message, as a proxy does for a gRPC consumer."""
    queue = {"consumerGroup": NAME, "topic": topic, "queueId": 0, "invisibleTime": WAIT_MILLISECONDS}
    poll = {"maxMsgNums": 1, "pollTime": 2000, "bornTime": 0, "initMode": 0}
    header, record = remoting.ask(master, POP, queue | poll, signed=True, seconds=10)
    if header["code"]:
        raise remoting.Refusal(master, header)
    # The positions of the body and of the log offset are those of a stored message with IPv4 addresses.
    message = record[88 : 88 + int.from_bytes(record[84:88], "big")].decode()
    popped = header["extFields"]
    retry, _, offset = popped["msgOffsetInfo"].split(" ")
    receipt = (
        f"{offset} {popped['popTime']} {WAIT_MILLISECONDS} {popped['reviveQid']} {retry} {group} 0 {offset}"
    )
    source = {"0": topic, "1": f"%RETRY%{NAME}_{topic}", "2": f"%RETRY%{NAME}+{topic}"}[retry]
    handle = queue | {"topic": source, "offset": offset, "extraInfo": receipt}
    kind = kind_of(message)
    if source == NAME and kind == "unacknowledged":
        return
    if source == NAME and kind == "retried":
        remoting.told(master, CHANGE_INVISIBLE_TIME, handle, signed=True)
        return
    if topic == NAME and kind == "dead letter":
        back = {"group": NAME, "originTopic": NAME, "offset": int.from_bytes(record[28:36], "big")}
        remoting.told(master, SEND_BACK, back | {"delayLevel": -1}, signed=True)
    else:
        note(RECEIVED, message)
    remoting.told(master, ACKNOWLEDGE, handle, signed=True)


def repeat(group: str, work: Callable[..., None], *arguments: str) -> None:
    while True:
        # A frame that a killed broker has cut short is a ValueError.
        with contextlib.suppress(OSError, Trouble, ValueError):
            master = remoting.master_of(group)
            while True:
                work(master, *arguments)
        time.sleep(0.2)


def start_clients() -> None:
    for group in GROUPS:
        for job in [(answer_checks,), *((consume, group, topic) for topic in TOPICS)]:
            threading.Thread(target=repeat, args=(group, *job), daemon=True).start()


def send() -> None:
    for path in (CONFIRMED, RECEIVED):
        path.write_text("")
    start_clients()
    for message in map(str.strip, sys.stdin):
        try:
            publish(message)
        except (OSError, Trouble):
            print("no", flush=True)
        else:
            note(CONFIRMED, message)
            print("ok", flush=True)


def read() -> None:
    start_clients()
    missing, progressed = set(CONFIRMED.read_text().split()), time.monotonic()
    while missing and time.monotonic() - progressed < QUIET_SECONDS:
        time.sleep(1)
        if arrived := missing.intersection(RECEIVED.read_text().split()):
            missing, progressed = missing - arrived, time.monotonic()
    print(RECEIVED.read_text(), end="")


def remove() -> None:
    retries = [f"%RETRY%{NAME}{mark}{topic}" for mark in "_+" for topic in TOPICS]
    topics = [*TOPICS, f"%RETRY%{NAME}", *retries]
    for address in brokers():
        for topic in topics:
            remoting.command(address, DELETE_TOPIC, {"topic": topic})
        remoting.command(address, DELETE_GROUP, {"groupName": NAME, "cleanOffset": "true"})
    for address in CLUSTER["nameServers"].values():
        for topic in topics:
            remoting.told(address, DELETE_ROUTE, {"topic": topic})


remoting.main({"prepare": prepare, "send": send, "read": read, "remove": remove}[sys.argv[1]])
