import io
import tarfile

from decision_table import Case
from fake_node import Ends, Outcome, locate
from fake_zookeeper import FakeZooKeeper

COVERS = {"zookeeper-backup": "check", "zookeeper_backup_files": "assert_restorable"}
ARCHIVE, SNAPSHOT = "/run/data.tar", b"ZKSN" + bytes(16) + b"\0\0\0\1/"


def check(snapshot: bytes, flag: str = "") -> Outcome:
    """Checks a copy of a data folder that has no transaction logs."""
    archive, entry = io.BytesIO(), tarfile.TarInfo("version-2/snapshot.5")
    entry.size, entry.mtime = len(snapshot), 1
    with tarfile.open(fileobj=archive, mode="w") as tar:
        tar.addfile(entry, io.BytesIO(snapshot))
    return FakeZooKeeper({ARCHIVE: archive.getvalue()}).run(
        f"zookeeper-backup check {locate(ARCHIVE)} {flag}"
    )


CASES: list[Case] = [
    ("a folder without logs is rejected", lambda: check(SNAPSHOT), Ends(1, "later writes would be lost")),
    ("--without-logs accepts it", lambda: check(SNAPSHOT, "without-logs"), Ends(0)),
    (
        "but no truncated snapshot",
        lambda: check(SNAPSHOT[:-1], "without-logs"),
        Ends(1, "no complete snapshot"),
    ),
]
