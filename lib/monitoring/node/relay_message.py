"""Words alerts as plain text for people."""

# ruff: noqa: RUF001
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal, TypedDict

WORDS = {
    "en": {
        "title": "[cdktf-brokers] Stack {stack}: {subject}",
        "critical": "CRITICAL",
        "warning": "WARNING",
        "resolved": "RESOLVED",
        "cluster": "Cluster: {}",
        "host": "Host: {}",
        "next": "Next: {}",
        "more": "And {count} more: npx cdktf-brokers alerts {stack}",
        "more resolved": "And {count} more",
        "trial": "trial message",
        "trial text": "Alerts will arrive here. Nothing is wrong.",
    },
    "zh": {
        "title": "[cdktf-brokers] 堆栈 {stack}：{subject}",
        "critical": "严重",
        "warning": "警告",
        "resolved": "已恢复",
        "cluster": "集群：{}",
        "host": "主机：{}",
        "next": "下一步：{}",
        "more": "另有 {count} 条：npx cdktf-brokers alerts {stack}",
        "more resolved": "另有 {count} 条",
        "trial": "测试消息",
        "trial text": "告警将发送到这里。目前没有故障。",
    },
}
LINE_BYTES = 600
# Leaves room for the line that counts the alerts that are left out.
LAST_LINE_BYTES = 200


class Alert(TypedDict):
    """An alert as the webhook of Alertmanager has it."""

    fingerprint: str
    status: str
    labels: dict[str, str]
    annotations: dict[str, str]
    startsAt: str
    endsAt: str


def one_line(text: str, most_bytes: int = LINE_BYTES) -> str:
    """Blanks line breaks and invisible characters, with which a name could forge a line. Cuts a long text."""
    hidden = ("Cc", "Cf", "Cs", "Zl", "Zp")
    encoded = "".join(" " if unicodedata.category(each) in hidden else each for each in text).encode()
    if len(encoded) <= most_bytes:
        return encoded.decode()
    return encoded[: most_bytes - 3].decode(errors="ignore") + "…"


@dataclass(frozen=True)
class Message:
    """Tells of alerts that all fire, or are all over. A trial has none."""

    stack: str
    language: str
    status: Literal["firing", "resolved", "trial"]
    alerts: Sequence[Alert] = ()

    @property
    def words(self) -> Mapping[str, str]:
        return WORDS[self.language]

    def title(self) -> str:
        subject = self.words["trial"]
        if self.alerts:
            ordered = self.ordered()
            names = dict.fromkeys(alert["labels"].get("alertname", "") for alert in ordered)
            subject = f"{self.state_of(ordered[0])} {', '.join(names)}"
        return one_line(self.words["title"].format(stack=self.stack, subject=subject), 250)

    def lines(self, most_bytes: int) -> list[str]:
        """Lists the title and as many alerts as fit. The first one is always there."""
        lines = [self.title()]
        if self.status == "trial":
            return [*lines, self.words["trial text"]]
        for index, alert in enumerate(self.ordered()):
            longer = [*lines, "", *self.lines_of(alert)]
            if index > 0 and len("\n".join(longer).encode()) > most_bytes - LAST_LINE_BYTES:
                more = self.words["more" if self.status == "firing" else "more resolved"]
                return [*lines, "", more.format(count=len(self.alerts) - index, stack=self.stack)]
            lines = longer
        return lines

    def ordered(self) -> list[Alert]:
        def rank(alert: Alert) -> tuple[bool, bool, list[tuple[str, str]]]:
            labels = alert["labels"]
            return labels.get("role") != "cause", labels.get("severity") != "critical", sorted(labels.items())

        return sorted(self.alerts, key=rank)

    def state_of(self, alert: Alert) -> str:
        if self.status == "resolved":
            return self.words["resolved"]
        return self.words["critical" if alert["labels"].get("severity") == "critical" else "warning"]

    def lines_of(self, alert: Alert) -> list[str]:
        labels, notes = alert["labels"], alert["annotations"]
        summary = notes.get("summary", labels.get("alertname", ""))
        lines = [f"[{self.state_of(alert)}] {one_line(summary)}"]
        lines += [self.words[name].format(labels[name]) for name in ("cluster", "host") if name in labels]
        if self.status == "firing":
            lines += [self.words["next"].format(notes["next"])] if "next" in notes else []
            lines += [notes["manual"]] if "manual" in notes else []
        return [lines[0], *(one_line(line, 250) for line in lines[1:])]
