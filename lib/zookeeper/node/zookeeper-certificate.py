#!/usr/bin/env python3
# zookeeper-certificate ACTION
# Gives the member in this container its certificate.
#   check FOLDER   exits 0 when the pair among the files in FOLDER may be served
#   install        puts the pair where the server reads it for each new connection
from pathlib import Path

import zookeeper_ensemble as ensemble
from key_pair import Pair, read_pair
from node_command import main

GIVEN = "/etc/zookeeper/tls.pem"
SERVED = Path("/run/zookeeper/tls.pem")
# The certificate in service. It outlives the container, and may expire without keeping the member down.
ACCEPTED = ensemble.HOME / "tls.crt"


def checked_pair(folder: str = "") -> Pair:
    return read_pair(Path(folder + GIVEN), ACCEPTED, "ZooKeeper")


def install() -> None:
    pair = checked_pair()
    ensemble.replace(SERVED, pair.text(), 0o600)
    if not pair.is_in(ACCEPTED):
        ensemble.replace(ACCEPTED, pair.chain[0])


main({"check": checked_pair, "install": install})
