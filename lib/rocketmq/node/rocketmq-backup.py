#!/usr/bin/env -S python3 -B
# rocketmq-backup take | count | check FILE | preview FILE [FLAG...] | restore FILE MINUTE [FLAG...]
# Saves topics, consumer groups, users, ACLs and offsets, but no messages.
import contextlib
import functools
import json
import sys
import time
from collections.abc import Callable, Collection
from pathlib import Path

import restore_report
import rocketmq_backup_plan
import rocketmq_fifo as fifo
import rocketmq_remoting as remoting
import rocketmq_users as users
from rocketmq_backup_plan import TYPE, Plan, Queue
from rocketmq_ledger import DECLARED, OWNER
from rocketmq_remoting import CLUSTER, Told, Trouble, command, found

SET_OFFSET, OFFSET_AT, END_OFFSET, OFFSETS = 15, 29, 30, 43
TOPICS, ADD_TOPICS, SYSTEM_TOPICS, GROUPS, ADD_GROUPS = 21, 18, 305, 201, 225
ANOTHER = 75
# Proxies cache users and their ACLs for this long.
CACHE_SECONDS = 12
PARTS = "time", "topics", "groups", "users", "offsets"
# Prefixes of the names that the servers and the commands use internally.
OWN = (
    "rmq_sys_",
    "CID_RMQ_SYS_",
    "CID_DefaultHeartBeatSyncerTopic",
    "DefaultHeartBeatSyncerTopic",
    "cdktf-brokers-",
)


def topics_on(address: str) -> Told:
    return dict(command(address, TOPICS, {})["topicConfigTable"])


def groups_on(address: str) -> Told:
    return dict(command(address, GROUPS, {})["subscriptionGroupTable"])


def without_own(table: Told, others: Collection[str]) -> Told:
    return {
        name: entry
        for name, entry in sorted(table.items())
        if name not in others and not name.removeprefix("%RETRY%").startswith(OWN)
    }


def find_running_broker(group: str) -> str:
    """Prefers the master. Fails without one, since no other broker group has its offsets."""
    members = list(remoting.members(group).values())
    with contextlib.suppress(OSError, Trouble):
        members.insert(0, remoting.master_of(group))
    if address := next(filter(remoting.listens, members), None):
        return address
    raise Trouble(f"no broker of {group} answers")


def users_on(address: str) -> Told:
    return {
        user["username"]: {"info": user, "rules": users.rules_on(address, user["username"])}
        for user in found(address, users.USERS, {}) or []
        if user["username"] != OWNER and not user["username"].startswith("inner-")
    }


def read() -> Told:
    saved: Told = {part: {} for part in PARTS} | {"time": int(time.time() * 1000)}
    try:
        for group in CLUSTER["groups"]:
            address = find_running_broker(group)
            system = {*command(address, SYSTEM_TOPICS, {})["topicList"], *CLUSTER["groups"]}
            for name, topic in without_own(topics_on(address), system).items():
                saved["topics"].setdefault(name, fifo.unrestrict(topic, group))
            saved["groups"] |= without_own(groups_on(address), remoting.groups_of_masters())
            saved["users"] |= users_on(address)
            saved["offsets"][group] = command(address, OFFSETS, {})["offsetTable"]
    except (OSError, Trouble) as error:
        raise Trouble(str(error), ANOTHER) from None
    return saved


def count(*_flags: str) -> None:
    now = read()
    for part in ("topics", "groups", "users"):
        print(len(now[part]), part)


def check(path: str, *_flags: str) -> Told:
    try:
        saved = json.loads(Path(path).read_bytes())
        parts = {part: saved[part] for part in PARTS}
    except (ValueError, KeyError, TypeError):
        raise Trouble("the file is not the metadata.json of a RocketMQ backup") from None
    # Each broker has its own users.
    if down := [remoting.host_of(each) for each in remoting.brokers() if not remoting.listens(each)]:
        raise Trouble(f"a restore needs every broker: start those of {', '.join(dict.fromkeys(down))}")
    return parts


def plan_for(saved: Told, flags: Collection[str]) -> Plan:
    state, masters = read(), {group: remoting.master_of(group) for group in CLUSTER["groups"]}
    # An interrupted restore may have removed a user from some brokers only.
    for address in remoting.brokers():
        state["users"] = users_on(address) | state["users"]

    def offset_of(code: int, queue: Queue) -> int:
        group, topic, number = queue
        fields = {"topic": topic, "queueId": number, "timestamp": saved["time"]}
        return int(command(masters[group], code, fields)["offset"])

    @functools.cache
    def is_used(topic: str) -> bool:
        count = max(state["topics"][topic][field] for field in ("readQueueNums", "writeQueueNums"))
        return any(
            offset_of(END_OFFSET, (group, topic, each)) > 0 for group in masters for each in range(count)
        )

    end_at_backup = functools.cache(functools.partial(offset_of, OFFSET_AT))
    cluster = rocketmq_backup_plan.Cluster(state, json.loads(DECLARED.read_text()), is_used, end_at_backup)
    return rocketmq_backup_plan.plan(saved, cluster, flags)


def request_for(entry: Told, attributes: Told) -> Told:
    return {**entry, "attributes": {f"+{key}": value for key, value in attributes.items()}}


def changed(entry: Told, changes: Told, group: str) -> Told:
    """Sends no attribute but the topic type. A broker keeps the others, and rejects some even unchanged."""
    fields = rocketmq_backup_plan.fields_of(fifo.unrestrict(entry, group)) | changes
    attributes = {TYPE: fields[TYPE]} if TYPE in fields else {}
    wanted = {key: fields.get(key) for key in entry} | {"attributes": attributes}
    return request_for(fifo.restrict(wanted, group, entry), attributes)


def provide(saved: Told, changes: Told, present_on: Callable[[str], Told], code: int, listed: str) -> None:
    """Begins with the masters, since a slave copies its master's entries."""
    for address in dict.fromkeys([*map(remoting.master_of, CLUSTER["groups"]), *remoting.brokers()]):
        present = present_on(address)
        group = remoting.group_of(address)
        missing = [fifo.restrict(saved[name], group, {}) for name in sorted(saved.keys() - present.keys())]
        entries = [request_for(entry, entry.get("attributes") or {}) for entry in missing]
        entries += [changed(present[name], each, group) for name, each in changes.items() if name in present]
        if entries:
            command(address, code, {}, {listed: entries})


def set_users(plan: Plan) -> None:
    for address in remoting.brokers():
        for name, user in plan.users.items():
            remoting.provide_user(address, name, user["info"]["password"], user["info"]["userType"])
            command(address, remoting.UPDATE_USER, {"username": name}, user["info"])
            held, rules = (
                users.rules_on(address, name),
                {key: tuple(rule) for key, rule in user["rules"].items()},
            )
            users.add_rules(address, name, rules, held)
            users.drop_rules(address, name, held.keys() - rules.keys())
        for name in plan.surplus_users:
            users.remove(address, name)
    if any(each.items and each.things in ("users", "ACLs") and each.verb != "add" for each in plan.sections):
        time.sleep(CACHE_SECONDS)


def set_offsets(plan: Plan) -> None:
    master_of = functools.cache(remoting.master_of)
    for ((brokers, topic, queue), group), offset in plan.offsets.items():
        fields = {"topic": topic, "queueId": queue, "consumerGroup": group, "commitOffset": offset}
        command(master_of(brokers), SET_OFFSET, fields)


def preview(path: str, *flags: str) -> None:
    print(*restore_report.preview(plan_for(check(path), flags).sections), sep="\n")


def restore(path: str, _minute: str, *flags: str) -> None:
    saved = check(path)
    plan = plan_for(saved, flags)
    provide(saved["topics"], plan.topic_changes, topics_on, ADD_TOPICS, "topicConfigList")
    provide(saved["groups"], plan.group_changes, groups_on, ADD_GROUPS, "groupConfigList")
    set_offsets(plan)
    set_users(plan)
    print(*restore_report.summary(plan.sections), sep="\n")


ACTIONS: dict[str, Callable[..., object]] = {
    "take": lambda: print(json.dumps(read())),
    "count": count,
    "check": check,
    "preview": preview,
    "restore": restore,
}
remoting.main(lambda: ACTIONS[sys.argv[1]](*sys.argv[2:]))
