"""Recovers a quorum of which a majority has lost its metadata.

One empty controller copies the newest metadata log that any server has, and appends a record that makes it
the only voter. The others then join it. Brokers count too, since the surviving controller may be stale: all
that a broker has acted on is in its own copy.
"""

import base64
import json
import os
import re
import socket
import struct
from pathlib import Path

import kafka_cluster as cluster
import kafka_controller_rules as rules
import kafka_logs as logs
import kafka_watchers as watchers
from kafka_cluster import BROKERS, CONTROLLERS, Member
from kafka_logs import METADATA, End
from kafka_protocol import CONNECT_SECONDS, Codec, Message, varint
from node_command import CommandError

COMMAND = "/opt/brokers/bin/kafka-format recover-quorum"
# Failed elections raise the epoch of a survivor beyond that of its log.
EPOCH_LEAP = 1000
VOTERS_RECORD, CONTROL_BATCH = 6, 32
CHUNK_BYTES = 1024 * 1024


def runs(controller: Member) -> bool:
    try:
        socket.create_connection((controller.address, controller.port), CONNECT_SECONDS).close()
    except OSError:
        return False
    return True


def lost_controllers() -> list[Member]:
    told = watchers.answers_of_all(CONTROLLERS, "metadata", "metadata")
    return rules.lost_controllers(cluster.myself(), {each: told[each] for each in CONTROLLERS}, runs)


def newest_copy() -> tuple[Member, Message]:
    return rules.newest_metadata(
        cluster.myself(),
        lost_controllers(),
        lambda: watchers.answers_of_all(CONTROLLERS + BROKERS, "the newest metadata", "metadata"),
    )


def advice() -> str | None:
    """Returns recovery instructions if the quorum is lost and some server still has the metadata."""
    try:
        lost = lost_controllers()
    except CommandError:
        return None
    if not any(copy["end"] for copy in watchers.answers(CONTROLLERS + BROKERS, "metadata").values()):
        return None
    problem = f"{len(lost)} of {len(CONTROLLERS)} controllers have lost their metadata"
    way = f"run {COMMAND}" if lost[0] == cluster.myself() else f"recover the quorum on {lost[0].host}"
    return f"{problem}: attach their disks, or {way}"


def copy_metadata(source: Member, folder: Path) -> None:
    with watchers.asking(source, "metadata-files") as answer:
        for name, left in json.loads(answer.readline()).items():
            if not re.fullmatch(f"{logs.SEGMENT}|{logs.SNAPSHOT}", name):
                raise ValueError(f"it sends the file {name}")
            with (folder / name).open("wb") as file:
                while left:
                    chunk = answer.read(min(left, CHUNK_BYTES))
                    if not chunk:
                        raise ValueError(f"it ends within {name}")
                    left -= file.write(chunk)
                file.flush()
                os.fsync(file.fileno())


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def only_voter_batch(end: End, directory_id: str) -> bytes:
    """Builds the batch that follows `end`, in the message format of Kafka's documentation."""
    me, codec = cluster.myself(), Codec("VotersRecord", 0)
    voter = {
        "VoterId": me.id,
        "VoterDirectoryId": base64.urlsafe_b64decode(directory_id + "=="),
        "Endpoints": [{"Name": "CONTROLLER", "Host": me.address, "Port": me.port}],
        "KRaftVersionFeature": {"MaxSupportedVersion": 1},
    }
    key, value = (
        struct.pack(">hh", 0, VOTERS_RECORD),
        codec.write(codec.schema, "record", {"Voters": [voter]}),
    )
    # A record has attributes, two deltas, key, value and headers. Its lengths are signed, and so doubled.
    record = b"\0\0\0" + varint(2 * len(key)) + key + varint(2 * len(value)) + value + b"\0"
    head = struct.pack(">hiqqqhii", CONTROL_BATCH, 0, end.milliseconds, end.milliseconds, -1, -1, -1, 1)
    checked = head + varint(2 * len(record)) + record
    rest = struct.pack(">ibI", end.epoch + EPOCH_LEAP, logs.FORMAT, crc32c(checked)) + checked
    return struct.pack(">qi", end.offset, len(rest)) + rest


def take_over(source: Member, data: Path) -> None:
    """Fills a newly formatted folder with the metadata of `source`, and with this controller as the voter."""
    folder = data / METADATA
    folder.mkdir(exist_ok=True)
    for path in folder.iterdir():
        path.unlink()
    copy_metadata(source, folder)
    end, segments = logs.metadata_end(data), logs.files_in(folder, logs.SEGMENT)
    if end is None:
        raise CommandError(f"{source} has no metadata any more: try again")
    kept = rules.segments_kept([path.name for path in segments], end, logs.log_end(folder))
    for path in segments:
        if path.name not in kept:
            path.unlink()
    last = folder / kept[-1]
    with last.open("ab") as file:
        file.truncate(logs.last_batch(last)[1])
        file.write(only_voter_batch(end, logs.properties_of(data)["directory.id"]))
        file.flush()
        os.fsync(file.fileno())
