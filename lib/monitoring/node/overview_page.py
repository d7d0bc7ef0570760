"""Renders the overview page as HTML."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from html import escape
from itertools import groupby
from urllib.parse import quote, urlencode

from alerts_api import FiringAlert
from overview_state import Assessment, Chart, Facts, Host, Settings, VirtualIp, assess_all
from overview_words import TEXTS
from relay_message import format_duration, format_time, is_critical, manual_url_of, name_of, one_line
from relay_states import role_of

MAX_ALERTS_PER_CLUSTER = 10
# Far more than a command with the longest name that a broker accepts, so no command is cut.
MAX_TEXT_BYTES = 200_000
DAY_SECONDS = 86_400
RATES = ("incoming", "outgoing")
FIGURES = (*RATES, "backlog", "consumers")
WITHOUT_BACKUPS = ("haproxy", "monitoring")
COLOURS = {
    **dict.fromkeys(("healthy", "up"), "green"),
    **dict.fromkeys(("degraded", "alerting", "warning"), "amber"),
    **dict.fromkeys(("out of service", "service down", "no answer", "critical"), "red"),
    **dict.fromkeys(("unknown", "planned stop", "no data"), "grey"),
}


class Html(str):
    """Markup. `tag` escapes every other string."""

    __slots__ = ()


def tag(selector: str, *children: str | None, **attributes: str) -> Html:
    """Renders an element, given as `name.class.class`."""
    name, *classes = selector.split(".")
    pairs = {**({"class": " ".join(classes)} if classes else {}), **attributes}
    start = "".join(f' {key.replace("_", "-")}="{escape(value)}"' for key, value in pairs.items())
    parts = (it if isinstance(it, Html) else escape(one_line(it, MAX_TEXT_BYTES)) for it in children if it)
    return Html(f"<{name}{start}>{''.join(parts)}</{name}>")


HEAD = Html(
    '<meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">'
    '<link rel="icon" href="data:,"><noscript><meta http-equiv="refresh" content="15"></noscript>'
)


class Page:
    def __init__(self, settings: Settings, facts: Facts) -> None:
        self.settings, self.facts = settings, facts
        self.language = settings["language"]
        self.texts = TEXTS[self.language]

    def render(self, style: str, script: str) -> str:
        texts, settings = self.texts, self.settings
        clusters = assess_all(settings["clusters"], self.facts)
        headline, time = self.summarise(clusters), format_time(self.facts.now, self.language)
        failures = [texts[failure] for failure in self.facts.failures]
        main = tag(
            "main",
            tag(
                "header",
                tag("strong", texts["stack"].format(settings["stack"])),
                tag("span", texts["updated"].format(time)),
                tag("a", texts["dashboards"], href=settings["dashboards"]),
            ),
            tag("h1", headline),
            # The script shows this when it cannot refresh the page.
            tag("div", self.render_notice(texts["offline"].format(time)), id="offline", hidden=""),
            tag("div", self.render_notice(*failures) if failures else None),
            self.render_summary(clusters),
            tag("div.clusters", *map(self.render_cluster, clusters)),
            data_stale=texts["stale"],
            data_unknown=texts["unknown"],
        )
        head = tag("head", HEAD, tag("title", f"{headline} · {settings['stack']}"), tag("style", Html(style)))
        body = tag("body", main, tag("script", Html(script), type="module"))
        return "<!doctype html>" + tag("html", head, body, lang=texts["locale"])

    def summarise(self, clusters: Sequence[Assessment]) -> str:
        worst, texts = clusters[0], self.texts
        if worst.state == "healthy":
            return texts["with alerts"].format(texts["all healthy"]) if worst.alerts else texts["all healthy"]
        if worst.state == "unknown" and self.facts.failures:
            return texts["stale"]
        alike = [each for each in clusters if each.state == worst.state]
        count = sum(not each.passes_on_outage() for each in alike) or len(alike)
        if count == 1:
            return texts[f"one {worst.state}"].format(worst.cluster["name"])
        return texts[f"many {worst.state}"].format(count)

    def render_notice(self, *reasons: str, command: str = "") -> Html:
        box = self.render_command(command or self.settings["statusCommand"])
        return tag("div.notice", *(tag("p", reason) for reason in reasons), box, role="alert")

    def render_command(self, command: str) -> Html:
        button = tag("button", self.texts["copy"], type="button", data_copied=self.texts["copied"])
        return tag("div.command", tag("code", command), button)

    def render_state(self, state: str) -> Html:
        return tag(f"span.state.{COLOURS[state]}", self.texts[state])

    def render_summary(self, clusters: Sequence[Assessment]) -> Html:
        names = ("cluster", "state", *FIGURES, "holder")
        titles = tag("tr", *(tag("th", self.texts[each], scope="col") for each in names))
        by_name = {each.cluster["name"]: each for each in clusters}
        rows = (self.render_row(each, by_name) for each in clusters)
        return tag("nav", tag("table", tag("thead", titles), tag("tbody", *rows)))

    def render_row(self, assessment: Assessment, clusters: Mapping[str, Assessment]) -> Html:
        cluster, state, texts = assessment.cluster, assessment.state, self.texts
        figures = [self.render_figure(assessment, name) for name in FIGURES]
        if cluster["figures"].keys().isdisjoint(FIGURES):
            figures = [tag("td.unmeasured", tag("small", texts["not measured"]), colspan=str(len(FIGURES)))]
        holders = [self.render_holder(each, clusters[each["pair"]]) for each in cluster["virtualIps"]]
        return tag(
            f"tr.{COLOURS[state]}",
            tag("th", tag("a", cluster["name"], href=f"#cluster-{cluster['name']}"), scope="row"),
            tag("td", self.render_state(state)),
            *figures,
            tag("td.holder", *holders, data_title=texts["holder"])
            if holders
            else tag("td.unmeasured", tag("small", texts["no address"])),
        )

    def render_figure(self, assessment: Assessment, name: str) -> Html:
        cluster, title = assessment.cluster, self.texts[name]
        value = self.facts.figures.get((name, cluster["name"], "")) if assessment.has_figures() else None
        if value is None:
            reason = "no data" if name in cluster["figures"] else "not measured"
            return tag("td.figure", tag("small", self.texts[reason]), data_title=title)
        return tag("td.figure", format_rate(value) if name in RATES else f"{value:,.0f}", data_title=title)

    def render_holder(self, virtual_ip: VirtualIp, pair: Assessment) -> Html:
        """A proxy that does not answer may still hold the address."""
        name, figures, states = pair.cluster["name"], self.facts.figures, set(pair.hosts.values())
        holders = [host for host in pair.hosts if ("holders", name, host) in figures]
        is_free = ("measured", name, "") in figures and states <= {"up", "alerting"}
        names = "" if "no data" in states else ", ".join(holders)
        text = names or self.texts["not held" if is_free else "no data"]
        return tag("p", text, " ", tag("small", virtual_ip["address"]))

    def render_cluster(self, assessment: Assessment) -> Html:
        cluster, state, gap, texts = assessment.cluster, assessment.state, assessment.gap, self.texts
        name = cluster["name"]
        product = None if cluster["product"] in name else tag("small", cluster["product"])
        titles = (tag("th", texts[each], scope="col") for each in ("host", "state", "memory", "disk"))
        rows = (self.render_host(assessment, host) for host in cluster["hosts"])
        alerts = [
            *([self.render_notice(texts[gap], command=cluster["statusCommand"])] if gap else []),
            *self.render_alerts(assessment.alerts),
        ]
        links = tag("ul", *map(render_chart_link, cluster["charts"]))
        return tag(
            f"section.{COLOURS[state]}{'.wide' if alerts else ''}",
            tag("header", tag("h2", name), product, self.render_state(state)),
            tag("div.alerts", *alerts),
            tag("table", tag("thead", tag("tr", *titles)), tag("tbody", *rows)),
            tag(
                "footer",
                tag("details", tag("summary", texts["charts"]), links, id=f"charts-{name}"),
                self.render_backup(assessment),
            ),
            id=f"cluster-{name}",
        )

    def render_host(self, assessment: Assessment, host: Host) -> Html:
        state = assessment.hosts[host["name"]]
        figures = {} if state in ("no answer", "no data") else self.facts.figures
        place = assessment.cluster["name"], host["name"]
        memory, disk = figures.get(("memory", *place)), figures.get(("disk", *place))
        return tag(
            "tr",
            tag("th", tag("b", host["name"]), " ", tag("small", host["address"]), scope="row"),
            tag("td", self.render_state(state)),
            tag("td", "—" if memory is None else format_bytes(memory)),
            tag("td", "—" if disk is None else f"{disk:.0f}%"),
        )

    def render_alerts(self, alerts: Sequence[FiringAlert]) -> Iterator[Html]:
        """Consecutive alerts with the same command share one box for it. A name's advice is shown once."""
        shown = choose_alerts(alerts)
        last_of_name = {name_of(alert): alert for alert in shown}
        for command, group in groupby(shown, lambda alert: alert["annotations"].get("next")):
            yield tag("ul", *(self.render_alert(it, it is last_of_name[name_of(it)]) for it in group))
            if command:
                yield self.render_command(command)
        if len(alerts) > len(shown):
            yield tag("p", self.texts["more"].format(len(alerts) - len(shown)))
            yield self.render_command(self.settings["alertsCommand"])

    def render_alert(self, alert: FiringAlert, has_advice: bool) -> Html:
        name, notes, texts = name_of(alert), alert["annotations"], self.texts
        severity = "critical" if is_critical(alert) or role_of(alert) == "outage" else "warning"
        manual = manual_url_of(notes)
        age = self.format_age(datetime.fromisoformat(alert["startsAt"]).timestamp())
        details = tag(
            "small",
            tag("b", texts[severity]),
            " · ",
            tag("a", name, href=manual) if manual else name,
            f" · {texts['for'].format(age)}",
            f" · {texts['silenced']}" if alert["status"]["silencedBy"] else None,
        )
        advice = map(render_advice, notes.get("advice", "").splitlines() if has_advice else [])
        summary = tag("p", one_line(notes.get("summary", name)))
        return tag(f"li.{COLOURS[severity]}", summary, details, *advice)

    def render_backup(self, assessment: Assessment) -> Html | None:
        if assessment.cluster["product"] in WITHOUT_BACKUPS:
            return None
        time = self.facts.figures.get(("backup", assessment.cluster["name"], ""))
        if time is None:
            return tag("p.backup", self.texts["no backup data"])
        text = self.texts["backup"].format(self.format_age(time)) if time else self.texts["no backup"]
        is_missing = not time or "BackupMissing" in map(name_of, assessment.alerts)
        return tag("p.backup.amber" if is_missing else "p.backup", text)

    def format_age(self, time: float) -> str:
        seconds = self.facts.now - time
        days = int(seconds // DAY_SECONDS)
        return self.texts["days"].format(days) if days >= 2 else format_duration(seconds, self.language)


def choose_alerts(alerts: Sequence[FiringAlert]) -> list[FiringAlert]:
    """Takes the first ones, and one of each further name."""
    shown = list(alerts[:MAX_ALERTS_PER_CLUSTER])
    for alert in alerts[MAX_ALERTS_PER_CLUSTER:]:
        if name_of(alert) not in map(name_of, shown):
            shown.append(alert)
    return shown


def render_advice(paragraph: str) -> Html:
    parts = enumerate(paragraph.split("`"))
    return tag("p.advice", *(tag("kbd", text) if index % 2 else text for index, text in parts))


def render_chart_link(chart: Chart) -> Html:
    queries = {f"g{index}.expr": query for index, query in enumerate(chart["queries"])}
    return tag("li", tag("a", chart["title"], href=f"../vmui/#/?{urlencode(queries, quote_via=quote)}"))


def format_rate(per_second: float) -> str:
    if 0 < per_second < 0.1:
        return "<0.1/s"
    return f"{per_second:.1f}/s" if 0 < per_second < 10 else f"{per_second:,.0f}/s"


def format_bytes(count: float) -> str:
    return f"{count / 2**30:.1f} GiB" if count >= 2**30 else f"{count / 2**20:.0f} MiB"
