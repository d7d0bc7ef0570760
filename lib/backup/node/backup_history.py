"""Decides which cluster a backup belongs to, when the next one is due, and which ones may be deleted."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

# The clocks of hosts may differ by this much.
SKEW_SECONDS = 300
# The reason of the backup that a restore takes before it overwrites anything.
SAFETY = "restore"
UPGRADED = "upgraded"


@dataclass(frozen=True)
class Snapshot:
    id: str
    time: float
    bytes: int
    tags: Mapping[str, str]


@dataclass(frozen=True)
class Identity:
    # Names the Terraform state.
    deployment: str
    # Names the data. Is empty while this host does not know it.
    cluster: str = ""
    # `bootstrapped`, or `upgraded` for a cluster that got its id when it already had data.
    origin: str = ""


@dataclass(frozen=True)
class Backup(Snapshot):
    cluster: str
    is_own: bool
    is_future: bool
    # Is None for a backup without a record.
    counts: Mapping[str, int] | None

    def is_regular(self) -> bool:
        return not self.is_future and self.tags.get("reason") != SAFETY


def backups_of(
    snapshots: Sequence[Snapshot], counts: Mapping[str, Mapping[str, int]], own: Identity, now: float
) -> list[Backup]:
    """Gives a backup without a cluster id to the cluster that its deployment was upgraded to."""
    saved = sorted((each for each in snapshots if "format" in each.tags), key=lambda each: each.time)
    upgraded = {
        each.tags["deployment"]: each.tags["cluster"] for each in saved if each.tags.get("origin") == UPGRADED
    }
    if own.origin == UPGRADED:
        upgraded[own.deployment] = own.cluster

    def backup_of(each: Snapshot) -> Backup:
        deployment = each.tags.get("deployment", "")
        cluster = each.tags.get("cluster") or upgraded.get(deployment, f"deployment:{deployment}")
        is_own = cluster == own.cluster if own.cluster else deployment == own.deployment
        is_future = each.time > now + SKEW_SECONDS
        counted = counts.get(each.id)
        return Backup(each.id, each.time, each.bytes, each.tags, cluster, is_own, is_future, counted)

    return [backup_of(each) for each in saved]


def has_collapsed(before: Backup, after: Backup) -> bool:
    """Whether a count has fallen below half. Judges by the size where there are no counts."""
    if before.counts is None or after.counts is None or not any(before.counts.values()):
        return 2 * after.bytes < before.bytes
    return any(2 * after.counts.get(what, count) < count for what, count in before.counts.items())


def collapses(chain: Sequence[Backup]) -> list[tuple[Backup, Backup]]:
    return [pair for pair in pairwise(chain) if has_collapsed(*pair)]


def regular_of(backups: Sequence[Backup], cluster: str) -> list[Backup]:
    return [each for each in backups if each.cluster == cluster and each.is_regular()]


def collapsed_from(backups: Sequence[Backup]) -> Iterator[tuple[str, str]]:
    """Pairs a backup with the last one before the latest collapse that it has not recovered from."""
    for cluster in {each.cluster for each in backups}:
        chain = regular_of(backups, cluster)
        lasts = [before for before, _ in reversed(collapses(chain))]
        for each in chain:
            larger = (last for last in lasts if last.time < each.time and has_collapsed(last, each))
            if (last := next(larger, None)) is not None:
                yield each.id, last.id


def superseded(backups: Sequence[Backup], snapshots: Sequence[Snapshot]) -> set[str]:
    """Finds the clusters that have taken no backup since their data was restored into another cluster."""
    found = set()
    for restore in (each for each in snapshots if "restored-from" in each.tags):
        source, heir = (regular_of(backups, restore.tags[name]) for name in ("restored-from", "cluster"))
        since = [each for each in heir if each.time > restore.time]
        if source and since and source[-1].time < restore.time and not has_collapsed(source[-1], since[-1]):
            found.add(source[-1].cluster)
    return found - {each.cluster for each in backups if each.is_own}


def newest_time(backups: Sequence[Backup]) -> float:
    return max((each.time for each in backups if each.is_own and each.is_regular()), default=0)


def due_time(backups: Sequence[Backup], started: float, every: float) -> float:
    """Lets a new cluster beside other backups wait, since it is empty until somebody restores them."""
    if newest := newest_time(backups):
        return newest + every
    return started if all(each.is_own for each in backups) else started + every


def expired(backups: Sequence[Backup], own: Identity, keep: int) -> list[Backup]:
    """Keeps both sides of a collapse: without the second, the next call would not see it."""
    # Hosts without a roll-out never get an id. Others are without one only until the next deploy.
    if not own.cluster and any(each.is_own and "cluster" in each.tags for each in backups):
        return []
    chain = [each for each in backups if each.is_own and not each.is_future]
    regular = [each for each in chain if each.is_regular()]
    pairs = collapses(chain) + collapses(regular)
    spared = {each.id for each in (*chain[-keep:], *regular[-1:], *(side for pair in pairs for side in pair))}
    return [each for each in chain if each.id not in spared]
