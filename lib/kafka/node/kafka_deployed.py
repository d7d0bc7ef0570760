"""Records the retention settings of the last deploy, to tell a change of the code from one by hand."""

from collections import defaultdict

import kafka_acls
from kafka_acls import MARK_PREFIX, Acl
from kafka_protocol import Connection, Message
from kafka_retention import SETTINGS

PRINCIPAL = "Retention:cdktf-brokers"
# Takes the place of a topic's name for the brokers' defaults.
BROKERS = ""
# Is written last, so that an interrupted first record counts as none.
COMPLETE = kafka_acls.mark(PRINCIPAL, "complete")


class Deployed:
    def __init__(self, broker: Connection) -> None:
        self.marks = kafka_acls.existing_acls(broker, PRINCIPAL)
        # An interrupted deploy may leave two values.
        self.values: dict[str, set[str | None]] = defaultdict(set)
        for acl in self.marks:
            name, _, value = acl.ResourceName.removeprefix(MARK_PREFIX).partition("=")
            self.values[name].add(value)

    def has_changed(self, topic: str, key: str, declared: str | None) -> bool:
        """Whether the code is known to have had another value. None stands for an unset one."""
        return COMPLETE in self.marks and declared not in self.values.get(f"{topic}/{key}", {None})

    def record(self, broker: Connection, declared: Message) -> None:
        wanted = list_marks(declared)
        kafka_acls.create(broker, [each for each in wanted if each not in self.marks])
        kafka_acls.delete(broker, self.marks.difference(wanted))


def list_marks(declared: Message) -> list[Acl]:
    defaults = {
        each.config: each.value_in(declared.get("properties", {})) for each in SETTINGS if each.config
    }
    configs = {BROKERS: defaults} | {each["name"]: each.get("config", {}) for each in declared["topics"]}
    texts = [f"{topic}/{key}={own[key]}" for topic, own in configs.items() for key in own if key in defaults]
    return [*(kafka_acls.mark(PRINCIPAL, text) for text in texts), COMPLETE]
