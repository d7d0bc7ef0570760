"""Decides which brokers hold the replicas of each partition. It asks no server."""

from collections import Counter
from collections.abc import Mapping

# Replicas by topic and partition. The first replica is the preferred leader.
Placement = dict[tuple[str, int], list[int]]


def planned(
    current: Placement,
    racks: Mapping[int, str],
    factors: Mapping[str, int],
    rebalance: bool,
    at_least: Mapping[str, int] | None = None,
) -> Placement:
    """Returns the new replicas of the partitions that change. Prefers unused racks, then idle brokers.

    racks: the brokers that stay, each with its rack
    factors: the replication factor of some topics; the others keep theirs
    rebalance: whether to even out the number of replicas too
    at_least: the fewest replicas of some topics without a factor
    """
    kept = {key: [each for each in replicas if each in racks] for key, replicas in current.items()}
    load = Counter(broker for replicas in kept.values() for broker in replicas)
    for key, replicas in kept.items():
        count = factors.get(key[0], max(len(current[key]), (at_least or {}).get(key[0], 0)))
        if count > len(racks):
            raise ValueError(
                f"topic {key[0]} has {count} replicas, and only {len(racks)} brokers would be left"
            )
        while len(replicas) > count:
            load[replicas.pop()] -= 1
        while len(replicas) < count:
            used = {racks[each] for each in replicas}
            _, _, best = min(
                (racks[each] in used, load[each], each) for each in racks if each not in replicas
            )
            replicas.append(best)
            load[best] += 1
    # The topics take turns. Otherwise a new broker would get all of the first topics, and none of the last.
    sizes = Counter(topic for topic, _ in kept)
    order = sorted(kept, key=lambda key: key[1] / sizes[key[0]])
    while rebalance and sum(even_out(kept[key], racks, load) for key in order):
        pass
    changed = {key: replicas for key, replicas in kept.items() if set(replicas) != set(current[key])}
    leads = Counter(replicas[0] for key, replicas in kept.items() if key not in changed)
    for replicas in changed.values():
        replicas.sort(key=leads.__getitem__)
        leads[replicas[0]] += 1
    return changed


def even_out(replicas: list[int], racks: Mapping[int, str], load: Counter[int]) -> bool:
    """Moves one replica to a broker with at least two fewer, if the partition then spans no fewer racks."""
    spread = len({racks[each] for each in replicas})
    moves = [
        (load[target] - load[source], source, target)
        for source in replicas
        for target in racks
        if target not in replicas
        and load[source] - load[target] >= 2
        and len({racks[each] for each in {*replicas, target} - {source}}) >= spread
    ]
    if not moves:
        return False
    _, source, target = min(moves)
    replicas[replicas.index(source)] = target
    load[source] -= 1
    load[target] += 1
    return True
