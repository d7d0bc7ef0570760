"""Prints where consumer groups without offsets start, in a queue whose first messages were deleted."""

import json
import socket
import struct
import subprocess
import time
from pathlib import Path
from typing import Any

SEND, QUERY_OFFSET, PUT_TOPIC, MIN_OFFSET, PUT_GROUP, POP = 10, 14, 17, 31, 200, 200050
FROM_FIRST_MESSAGE = 0x10000
QUEUE = {"topic": "orders", "defaultTopic": "TBW102", "queueId": 0}
JAVA = ["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED"]
BROKER = ["-Drocketmq.home.dir=/opt/rocketmq", "org.apache.rocketmq.broker.BrokerStartup", "-c", "/tmp/conf"]


def ask(code: int, body: bytes = b"", **fields: object) -> tuple[dict[str, Any], bytes]:
    texts = {name: str(value) for name, value in (QUEUE | fields).items()}
    header = json.dumps({"code": code, "language": "JAVA", "extFields": texts}).encode()
    with socket.create_connection(("127.0.0.1", 10911), 60) as connection:
        connection.sendall(struct.pack(">ii", 4 + len(header) + len(body), len(header)) + header + body)
        stream = connection.makefile("rb")
        length, size = struct.unpack(">ii", stream.read(8))
        return json.loads(stream.read(size)).get("extFields", {}), stream.read(length - 4 - size)


def start() -> subprocess.Popen[bytes]:
    broker = subprocess.Popen([*JAVA, "-cp", "/opt/rocketmq/lib/*", *BROKER], stdout=subprocess.PIPE)
    assert broker.stdout and any(b"boot success" in line for line in broker.stdout)
    return broker


Path("/tmp/conf").write_text(
    "brokerIP1=127.0.0.1\nstorePathRootDir=/tmp/store\nmappedFileSizeCommitLog=65536\n"
    "flushDiskType=SYNC_FLUSH\nbrokerFastFailureEnable=false\n"
)
first = start()
ask(PUT_TOPIC, readQueueNums=1, writeQueueNums=1, perm=6, topicFilterType="SINGLE_TAG", order="false")
for name, flag in ("declared", FROM_FIRST_MESSAGE), ("other", 0):
    ask(PUT_GROUP, json.dumps({"groupName": name, "groupSysFlag": flag}).encode())
# Six messages fill a file.
for _ in range(12):
    ask(SEND, b"BODY".ljust(10_000), producerGroup="shop", defaultTopicQueueNums=1, sysFlag=0, flag=0,
        bornTimestamp=1)  # fmt: skip
first.kill()
first.wait()
Path("/tmp/store/commitlog", 20 * "0").unlink()
second = start()
print("step: stored from", ask(MIN_OFFSET)[0]["offset"])
for name in "declared", "other":
    offset = ask(QUERY_OFFSET, consumerGroup=name)[0].get("offset", "the end")
    popped = ask(POP, consumerGroup=name, maxMsgNums=32, invisibleTime=60_000, pollTime=0, initMode=1,
        bornTime=int(time.time() + 60) * 1000)[1]  # fmt: skip
    print(f"step: {name} pulls from {offset}, and pops {popped.count(b'BODY')}")
second.kill()
