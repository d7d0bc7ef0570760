#!/usr/bin/env python3
# kafka-members ACTION
# Keeps the controllers' records of members and features as declared.
#   leave HOST...   exits 0 when a majority of the controllers is left without these hosts, and otherwise 3
#   forget          removes voters and brokers that are no longer declared, once they have stopped
#   features        upgrades the features to the declared metadata version, or reports that they are behind
import subprocess

import kafka_cluster as cluster
from kafka_cluster import BROKERS, CONTROLLERS, DECLARED
from kafka_partitions import some
from kafka_protocol import NODE_AUTHORITY, NODE_PAIR
from node_command import UNCHANGED, CommandError, main, until

STOP_SECONDS = 120
TLS_PROPERTIES = [
    "security.protocol=SASL_SSL",
    "ssl.endpoint.identification.algorithm=",
    "ssl.keystore.type=PEM",
    f"ssl.keystore.location={NODE_PAIR}",
    "ssl.truststore.type=PEM",
    f"ssl.truststore.location={NODE_AUTHORITY}",
]


def leave(*hosts: str) -> None:
    staying = {each.id for each in CONTROLLERS if each.host not in hosts}
    if len(staying) == len(CONTROLLERS):
        return
    try:
        quorum = until(30, cluster.quorum)
    except CommandError as error:
        raise CommandError(str(error), UNCHANGED) from None
    left, voters = len(staying & quorum.caught_up()), len(quorum.voters)
    if 2 * left <= voters:
        raise CommandError(
            f"{left} of {voters} controllers would be left, which is not a majority: keep the hosts",
            UNCHANGED,
        )
    print(f"{left} of {voters} controllers stay")


def unregister_brokers() -> None:
    """Waits for each to stop, since an unregistered broker hangs in its shutdown."""
    broker, declared = cluster.myself().connect(), {each.id for each in BROKERS}
    for number, state in cluster.registered(broker).items():
        if number in declared:
            continue
        if not state["IsFenced"]:
            raise CommandError(f"broker {number} is not declared, but still runs: stop it, and deploy again")
        if held := [each for each in cluster.partitions(broker) if number in each.replicas]:
            raise CommandError(
                f"broker {number} is not declared, but holds {some(held)}: declare it again"
            )
        broker.ask("UnregisterBroker", BrokerId=number)
        print(f"unregistered broker {number}")


def assert_unregistered() -> None:
    """`repair` compares the brokers at once."""
    if cluster.registered(cluster.myself().connect()).keys() - {each.id for each in BROKERS}:
        raise CommandError("the broker still lists one that was unregistered: deploy again")


def forget() -> None:
    until(STOP_SECONDS, cluster.remove_old_voters)
    if cluster.myself() in BROKERS:
        until(STOP_SECONDS, unregister_brokers)
        until(30, assert_unregistered)


def features() -> None:
    me, release = cluster.myself(), cluster.release()
    used, known = until(60, lambda: cluster.metadata_levels(me.connect()))
    if used >= known:
        return
    series = ".".join(release.split(".")[:2])
    if DECLARED.get("metadataVersion") != series:
        print(f"Kafka {release} keeps older metadata: finish the upgrade with metadataVersion {series}")
        return
    login = f'username="{DECLARED["innerUser"]}" password="{cluster.inner_password()}"'
    properties = [
        *(TLS_PROPERTIES if NODE_PAIR.exists() else ["security.protocol=SASL_PLAINTEXT"]),
        "sasl.mechanism=PLAIN",
        f"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required {login};",
    ]
    tool = ["org.apache.kafka.tools.FeatureCommand", "--bootstrap-server", f"{me.address}:{me.port}"]
    command = [
        *cluster.JAVA_TOOL,
        *tool,
        "--command-config",
        "/dev/stdin",
        "upgrade",
        "--release-version",
        series,
    ]
    done = subprocess.run(command, input="\n".join(properties), capture_output=True, text=True, check=False)
    if done.returncode:
        raise CommandError(
            f"the features cannot be upgraded: {' '.join((done.stdout + done.stderr).split())}"
        )
    print(f"upgraded the features to {series}")


main({"leave": leave, "forget": forget, "features": features})
