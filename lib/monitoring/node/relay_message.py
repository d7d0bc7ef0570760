"""Formats alerts as plain text."""

# ruff: noqa: RUF001
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta, timezone
from typing import Literal

from relay_states import Alert, Labelled, cluster_of, role_of, state_of

WORDS = {
    "en": {
        "title": "[cdktf-brokers] Stack {stack}: {subject}",
        "critical": "CRITICAL",
        "warning": "WARNING",
        "resolved": "RESOLVED",
        "healthy": "{} has recovered",
        "degraded": "{} is degraded",
        "out of service": "{} is out of service",
        "was": "Was: {}",
        "still": "Still firing: {}",
        "cluster": "Cluster: {}",
        "host": "Host: {}",
        "since": "Since: {start} ({duration})",
        "lasted": "From {start}, for {duration}",
        "hours": "{} h {} min",
        "minutes": "{} min",
        "seconds": "{} s",
        "next": "Next: {}",
        "overview": "Overview: {}",
        "more": "And {count} more: {prefix} cdktf-brokers alerts {stack}",
        "more resolved": "And {count} more",
        "trial": "test message",
        "trial text": "Alerts will arrive here. Nothing is wrong.",
    },
    "zh": {
        "title": "[cdktf-brokers] 堆栈 {stack}：{subject}",
        "critical": "严重",
        "warning": "警告",
        "resolved": "已恢复",
        "healthy": "{} 已恢复正常",
        "degraded": "{} 已降级",
        "out of service": "{} 服务不可用",
        "was": "此前：{}",
        "still": "仍未恢复：{}",
        "cluster": "集群：{}",
        "host": "主机：{}",
        "since": "开始时间：{start}（已持续 {duration}）",
        "lasted": "开始时间：{start}，共持续 {duration}",
        "hours": "{} 小时 {} 分钟",
        "minutes": "{} 分钟",
        "seconds": "{} 秒",
        "next": "下一步：{}",
        "overview": "总览：{}",
        "more": "另有 {count} 条：{prefix} cdktf-brokers alerts {stack}",
        "more resolved": "另有 {count} 条",
        "trial": "测试消息",
        "trial text": "告警将发送到这里。目前没有故障。",
    },
}
ZONES = {"en": UTC, "zh": timezone(timedelta(hours=8), "UTC+8")}
ROLES = ["outage", "cause"]
LINE_BYTES = 600
# Leaves room for the line that counts the alerts that are left out.
LAST_LINE_BYTES = 200


def one_line(text: str, most_bytes: int = LINE_BYTES) -> str:
    """Replaces line breaks and invisible characters, with which a name could forge a line. Truncates."""
    hidden = ("Cc", "Cf", "Cs", "Zl", "Zp")
    encoded = "".join(" " if unicodedata.category(each) in hidden else each for each in text).encode()
    if len(encoded) <= most_bytes:
        return encoded.decode()
    return encoded[: most_bytes - 3].decode(errors="ignore") + "…"


@dataclass(frozen=True)
class Sender:
    """Holds what all messages of one monitoring host have in common."""

    stack: str
    language: str
    overview: str = ""
    dashboard: str = ""
    # Starts a command on the computer that has deployed the stack.
    prefix: str = "npx"


@dataclass(frozen=True)
class Message:
    """A message about alerts that are all firing or all resolved. A test message has none."""

    sender: Sender
    status: Literal["firing", "resolved", "trial"]
    alerts: Sequence[Alert] = ()
    # The alerts that the receiver has been notified of, and that are still firing.
    known: Sequence[Alert] = ()
    # When it is sent, in seconds since 1970.
    now: float = 0

    @property
    def words(self) -> Mapping[str, str]:
        return WORDS[self.sender.language]

    def is_urgent(self) -> bool:
        """Whether people are mentioned. A test message shows that this works."""
        return self.status == "trial" or (self.status == "firing" and any(map(is_critical, self.alerts)))

    def clusters(self) -> list[str]:
        """Lists the clusters whose state the alerts are about."""
        return list(dict.fromkeys(cluster_of(alert) for alert in self.ordered() if role_of(alert)))

    def title(self) -> str:
        subject = self.words["trial"]
        if self.alerts:
            ordered = self.ordered()
            firing = [*self.known, *(self.alerts if self.status == "firing" else ())]
            states = [self.words[state_of(cluster, firing)].format(cluster) for cluster in self.clusters()]
            names = dict.fromkeys(name_of(alert) for alert in ordered if not role_of(alert))
            subject = f"{self.label_of(ordered[0])} {', '.join([*states, *names])}"
        return one_line(self.words["title"].format(stack=self.sender.stack, subject=subject), 250)

    def link(self) -> list[str]:
        return ["", self.words["overview"].format(self.sender.overview)] if self.sender.overview else []

    def lines(self, most_bytes: int) -> list[str]:
        """Lists the title and as many alerts as fit. The first one is always there."""
        lines, link = [self.title()], self.link()
        if self.status == "trial":
            return [*lines, self.words["trial text"], *link]
        still = dict.fromkeys(name_of(each) for each in self.known if cluster_of(each) in self.clusters())
        if still and self.status == "resolved":
            lines.append(one_line(self.words["still"].format(", ".join(still)), 250))
        for index, alert in enumerate(self.ordered()):
            longer = [*lines, "", *self.lines_of(alert)]
            if index > 0 and len("\n".join([*longer, *link]).encode()) > most_bytes - LAST_LINE_BYTES:
                more = self.words["more" if self.status == "firing" else "more resolved"]
                left_out = len(self.alerts) - index
                last = more.format(count=left_out, stack=self.sender.stack, prefix=self.sender.prefix)
                return [*lines, *link, "", last]
            lines = longer
        return [*lines, *link]

    def ordered(self) -> list[Alert]:
        return sorted(self.alerts, key=rank_of)

    def label_of(self, alert: Alert) -> str:
        if self.status == "resolved":
            return self.words["resolved"]
        return self.words["critical" if is_critical(alert) else "warning"]

    def lines_of(self, alert: Alert) -> list[str]:
        labels, notes = alert["labels"], alert["annotations"]
        label, summary = f"[{self.label_of(alert)}]", one_line(notes.get("summary", name_of(alert)))
        places = [self.words[name].format(labels[name]) for name in ("cluster", "host") if name in labels]
        if self.status == "resolved":
            lines = [f"{label} {name_of(alert)}", self.words["was"].format(summary), *places]
            return [*map(one_line, lines), self.period("lasted", alert)]
        lines = [*places, self.period("since", alert)]
        lines += [self.words["next"].format(notes["next"])] if "next" in notes else []
        lines += filter(None, [manual_url_of(notes)])
        return [f"{label} {summary}", *(one_line(line, 400) for line in lines)]

    def period(self, form: str, alert: Alert) -> str:
        start = datetime.fromisoformat(alert["startsAt"]).timestamp()
        end = datetime.fromisoformat(alert["endsAt"]).timestamp() if self.status == "resolved" else self.now
        duration = format_duration(end - start, self.sender.language)
        return self.words[form].format(start=format_time(start, self.sender.language), duration=duration)


def format_time(time: float, language: str) -> str:
    return datetime.fromtimestamp(time, ZONES[language]).strftime("%Y-%m-%d %H:%M:%S %Z")


def format_duration(total_seconds: float, language: str) -> str:
    minutes, seconds = divmod(max(0, round(total_seconds)), 60)
    if minutes >= 60:
        return WORDS[language]["hours"].format(*divmod(minutes, 60))
    return WORDS[language]["minutes" if minutes else "seconds"].format(minutes or seconds)


def rank_of(alert: Labelled) -> tuple[int, bool, list[tuple[str, str]]]:
    """Sorts outages first, then their causes, then other critical alerts."""
    role = role_of(alert)
    place = ROLES.index(role) if role in ROLES else len(ROLES)
    return place, not is_critical(alert), sorted(alert["labels"].items())


def manual_url_of(annotations: Mapping[str, str]) -> str | None:
    """By default the manual is a file of the installed package, which a phone cannot open."""
    manual = annotations.get("manual", "")
    return manual if manual.startswith(("https://", "http://")) else None


def name_of(alert: Labelled) -> str:
    return alert["labels"].get("alertname", "")


def is_critical(alert: Labelled) -> bool:
    return alert["labels"].get("severity") == "critical"
