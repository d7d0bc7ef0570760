"""Sends one message to one receiver, in its format."""

# ruff: noqa: RUF001
import base64
import hmac
import json
import re
import smtplib
import ssl
import time
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass
from email.message import EmailMessage
from email.utils import formatdate, make_msgid
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from urllib.parse import quote_plus, unquote, urlencode, urlsplit

from relay_message import Message, one_line

TIMEOUT_SECONDS = 10
ANSWER_BYTES = 65536
REASON_BYTES = 300


@dataclass(frozen=True)
class Receiver:
    """An entry of the relay's configuration."""

    name: str
    kind: str
    url: str = ""
    # A bot's signing key, or the SMTP password.
    secret: str = ""
    authority: str = ""
    host: str = ""
    port: int = 0
    tls: str = ""
    username: str = ""
    sender: str = ""
    to: tuple[str, ...] = ()
    severity: str = "warning"
    mention: tuple[str, ...] = ()


class DeliveryError(Exception):
    """Says why a message did not arrive. It arrived for some recipients if it is partial."""

    def __init__(self, reason: str, is_partial: bool = False) -> None:
        super().__init__(reason)
        self.is_partial = is_partial


def context_of(receiver: Receiver) -> ssl.SSLContext:
    context = ssl.create_default_context(cadata=receiver.authority or None)
    # Private CAs often omit extensions that the strict mode requires.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def request(receiver: Receiver, body: object = None, query: Mapping[str, str] | None = None) -> str:
    """Posts JSON, or gets the URL if there is no body. Follows no redirect, which would drop the body."""
    url = urlsplit(receiver.url.strip())
    if url.scheme not in ("http", "https") or not url.hostname:
        raise DeliveryError("its URL must begin with https:// or http://")
    connection = (
        HTTPSConnection(url.hostname, url.port, timeout=TIMEOUT_SECONDS, context=context_of(receiver))
        if url.scheme == "https"
        else HTTPConnection(url.hostname, url.port, timeout=TIMEOUT_SECONDS)
    )
    headers = {"User-Agent": "cdktf-brokers"}
    if url.username is not None:
        login = f"{unquote(url.username)}:{unquote(url.password or '')}"
        headers["Authorization"] = f"Basic {base64.b64encode(login.encode()).decode()}"
    parameters = "&".join(filter(None, [url.query, urlencode(query or {})]))
    path = (url.path or "/") + (f"?{parameters}" if parameters else "")
    try:
        if body is None:
            connection.request("GET", path, headers=headers)
        else:
            headers["Content-Type"] = "application/json; charset=utf-8"
            connection.request("POST", path, json.dumps(body, ensure_ascii=False).encode(), headers)
        response = connection.getresponse()
        answer = response.read(ANSWER_BYTES).decode(errors="replace")
    finally:
        connection.close()
    if response.status // 100 != 2:
        raise DeliveryError(f"HTTP {response.status} {answer}")
    return answer


def require_success(answer: str, code: str, reason: str) -> None:
    """Reads the answer of a chat bot, which reports errors with HTTP status 200."""
    try:
        parsed = json.loads(answer)
    except ValueError:
        parsed = None
    if not isinstance(parsed, dict) or code not in parsed:
        raise DeliveryError(f"unexpected answer for this kind of bot: {answer}")
    if str(parsed[code]) != "0":
        raise DeliveryError(f"{code} {parsed[code]}: {parsed.get(reason, '')}")


def chat_text(message: Message, most_bytes: int, escape: Callable[[str], str]) -> str:
    """Escapes the text of a message. Leaves out more alerts while that makes it too long."""
    for room in range(most_bytes, -1, -(most_bytes // 8)):
        text = escape("\n".join(message.lines(room)))
        if len(text.encode()) <= most_bytes:
            return text
    # Even one alert is too long. The link leads to the rest.
    link = escape("\n".join(message.link()))
    start = text.replace(link, "").encode()[: max(0, most_bytes - len(link.encode()))]
    return start.decode(errors="ignore") + link


def without_calls(text: str) -> str:
    return re.sub(r"@(?=all|here|channel|everyone|所有人)", "＠", text, flags=re.IGNORECASE)


def for_robots(text: str) -> str:
    """Robots have no escapes for their tags and links, so these get characters that look alike."""
    return without_calls(text).replace("<", "‹").replace(">", "›").replace("](", "] (")


def for_slack(text: str) -> str:
    return without_calls(text).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")


def signature(key: str, text: str) -> str:
    return base64.b64encode(hmac.digest(key.encode(), text.encode(), "sha256")).decode()


def mentioned(receiver: Receiver, message: Message) -> tuple[bool, list[str], list[str]]:
    """Returns whether everybody is mentioned, the phone numbers, and the user ids."""
    people = [each for each in receiver.mention if each != "all" and message.is_urgent()]
    phones = [each for each in people if re.fullmatch(r"1\d{10}|\+[\d-]+", each)]
    users = [each for each in people if each not in phones]
    return "all" in receiver.mention and message.is_urgent(), phones, users


def with_tags(receiver: Receiver, message: Message, text: str, tag: Callable[[str], str]) -> str:
    """Appends a line of mentions, for the services that read them from the text."""
    tags = " ".join(map(tag, receiver.mention)) if message.is_urgent() else ""
    return f"{text}\n{tags}" if tags else text


def to_dingtalk(receiver: Receiver, message: Message) -> None:
    now, secret = str(int(time.time() * 1000)), receiver.secret.strip()
    signed = {"timestamp": now, "sign": signature(secret, f"{now}\n{secret}")} if secret else {}
    body: dict[str, object] = {"msgtype": "text", "text": {"content": chat_text(message, 4000, for_robots)}}
    everybody, phones, users = mentioned(receiver, message)
    if everybody or phones or users:
        body["at"] = {"isAtAll": everybody, "atMobiles": phones, "atUserIds": users}
    require_success(request(receiver, body, signed), "errcode", "errmsg")


def to_feishu(receiver: Receiver, message: Message) -> None:
    now, secret = str(int(time.time())), receiver.secret.strip()
    signed = {"timestamp": now, "sign": signature(f"{now}\n{secret}", "")} if secret else {}
    text = with_tags(receiver, message, chat_text(message, 4000, for_robots), '<at user_id="{}"></at>'.format)
    body = {**signed, "msg_type": "text", "content": {"text": text}}
    require_success(request(receiver, body), "code", "msg")


def to_wecom(receiver: Receiver, message: Message) -> None:
    text: dict[str, object] = {"content": chat_text(message, 2048, for_robots)}
    everybody, phones, users = mentioned(receiver, message)
    if everybody or phones or users:
        text |= {"mentioned_list": users + ["@all"] * everybody, "mentioned_mobile_list": phones}
    require_success(request(receiver, {"msgtype": "text", "text": text}), "errcode", "errmsg")


def to_slack(receiver: Receiver, message: Message) -> None:
    text = chat_text(message, 4000, for_slack)
    text = with_tags(receiver, message, text, lambda each: "<!channel>" if each == "all" else f"<@{each}>")
    request(receiver, {"text": text, "mrkdwn": False, "unfurl_links": False})


def to_webhook(receiver: Receiver, message: Message) -> None:
    """Posts the format of Alertmanager's webhook, with the overview's URL, the stack and the text added."""

    def common(parts: list[dict[str, str]]) -> dict[str, str]:
        return dict(set.intersection(*(set(part.items()) for part in parts))) if parts else {}

    body = {
        "version": "4",
        "receiver": receiver.name,
        "status": "resolved" if message.status == "resolved" else "firing",
        "alerts": message.alerts,
        "groupKey": message.sender.stack,
        "groupLabels": {},
        "commonLabels": common([alert["labels"] for alert in message.alerts]),
        "commonAnnotations": common([alert["annotations"] for alert in message.alerts]),
        "externalURL": message.sender.dashboard,
        "truncatedAlerts": 0,
        "overviewURL": message.sender.overview,
        "stack": message.sender.stack,
        "text": "\n".join(message.lines(4000)),
    }
    request(receiver, body)


def to_email(receiver: Receiver, message: Message) -> None:
    mail = EmailMessage()
    mail["Subject"] = message.title()
    mail["From"] = receiver.sender
    mail["To"] = ", ".join(receiver.to)
    mail["Date"] = formatdate()
    mail["Message-ID"] = make_msgid(domain=receiver.sender.rpartition("@")[2])
    mail.set_content("\n".join(message.lines(100_000)), cte="base64")
    with closing(
        smtplib.SMTP_SSL(receiver.host, receiver.port, timeout=TIMEOUT_SECONDS, context=context_of(receiver))
        if receiver.tls == "implicit"
        else smtplib.SMTP(receiver.host, receiver.port, timeout=TIMEOUT_SECONDS)
    ) as server:
        if receiver.tls == "starttls":
            server.starttls(context=context_of(receiver))
        if receiver.secret:
            server.login(receiver.username, receiver.secret)
        try:
            refused = server.send_message(mail)
        except smtplib.SMTPRecipientsRefused as error:
            refused = error.recipients
        # The server has the mail by now, however it answers the goodbye. QQ Mail's answer is malformed.
        with suppress(OSError):
            server.quit()
    if refused:
        reasons = (f"{to}: {code} {why.decode(errors='replace')}" for to, (code, why) in refused.items())
        raise DeliveryError(f"SMTP rejected {'; '.join(reasons)}", is_partial=len(refused) < len(receiver.to))


def to_heartbeat(receiver: Receiver, _message: Message) -> None:
    request(receiver)


@dataclass(frozen=True)
class Kind:
    send: Callable[[Receiver, Message], None]
    # Least time between two attempts.
    gap_seconds: float


# DingTalk and WeCom take 20 messages a minute, Feishu 100, and Slack one a second.
KINDS = {
    "dingtalk": Kind(to_dingtalk, 3.5),
    "wecom": Kind(to_wecom, 3.5),
    "feishu": Kind(to_feishu, 1),
    "slack": Kind(to_slack, 1.5),
    "webhook": Kind(to_webhook, 1),
    "email": Kind(to_email, 3.5),
    "heartbeat": Kind(to_heartbeat, 0),
}


def without_secrets(receiver: Receiver, text: str) -> str:
    """Redacts the parts of the URL and the secret, since servers and libraries repeat them in errors."""
    url = receiver.url.strip()
    address, _, query = url.partition("://")[2].partition("?")
    server, _, path = address.partition("/")
    login, _, host = server.rpartition("@")
    values = [pair.partition("=")[2] for pair in query.split("&")]
    long_parts = [part for part in [*path.split("/"), *values] if len(part) >= 8]
    whole = [url, query, f"/{path}" if path else "", login.partition(":")[2], host.partition(":")[0]]
    parts = {*long_parts, *whole, receiver.secret.strip()} - {""}
    forms = {form for part in parts for form in (part, unquote(part), quote_plus(part))}
    for form in sorted(forms, key=len, reverse=True):
        text = text.replace(form, "***")
    return re.sub(r"(?<=sign=)[^&\s]+", "***", text)


def send(receiver: Receiver, message: Message) -> None:
    """Tries once. Raises an error whose message has no secret."""
    is_partial = False
    try:
        KINDS[receiver.kind].send(receiver, message)
    except DeliveryError as rejection:
        reason, is_partial = str(rejection), rejection.is_partial
    except smtplib.SMTPResponseException as error:
        why = error.smtp_error
        reason = f"SMTP {error.smtp_code} {why.decode(errors='replace') if isinstance(why, bytes) else why}"
    except ssl.SSLCertVerificationError as error:
        advice = "" if receiver.authority else ". For a private CA, set authority"
        reason = f"certificate verify failed: {error.verify_message.rstrip('.')}{advice}"
    except OSError as error:
        reason = f"it cannot be reached: {error}"
    except (HTTPException, ValueError) as error:
        # These quote parts of a URL or a password in forms of their own.
        reason = f"its address, credentials or answer is malformed ({type(error).__name__})"
    else:
        return
    raise DeliveryError(one_line(without_secrets(receiver, reason), REASON_BYTES).strip(), is_partial)
