"""Warns about a removed mirror that had not copied everything. `CheckedMirror.storeResult` has the format."""

import time

import kafka_cluster as cluster
import kafka_offsets
from drift_lines import replace_control_characters
from kafka_protocol import Connection
from node_command import CommandError, until

# A mirror stores a result every 20 s, and a deploy may stop it some minutes before it removes its user.
OUTDATED_SECONDS = 600


def describe_result(metadata: str, now: float) -> str:
    """Returns an empty string if the mirror had copied everything."""
    stored_at, _, text = metadata.partition(" ")
    if not stored_at.isdigit():
        return "had never been checked, so it may not have copied everything"
    age = now - int(stored_at)
    if age > OUTDATED_SECONDS:
        return f"had not been checked for {age // 60:.0f} minutes" + (f", when it {text}" if text else "")
    return text


def read_result(broker: Connection, user: str) -> str:
    answer = kafka_offsets.coordinator(broker, user).ask("OffsetFetch", Groups=[{"GroupId": user}])
    topics = answer["Groups"][0]["Topics"]
    return str(topics[0]["Partitions"][0]["Metadata"]) if topics else ""


def warn_of_removal(broker: Connection, user: str) -> None:
    """Takes any user that is being removed. A mirror's result is in the consumer group of its user's name."""
    if not user.startswith(cluster.BROKERS[0].host.rpartition("-")[0] + "-mirror-"):
        return
    try:
        text = describe_result(until(15, lambda: read_result(broker, user)), time.time())
    except CommandError as error:
        text = f"may not have copied everything, since its last result cannot be read ({error})"
    if text:
        print(
            f"Warning: the removed mirror {user} {replace_control_characters(text)}. "
            "To copy the rest, add it again with the same name."
        )
