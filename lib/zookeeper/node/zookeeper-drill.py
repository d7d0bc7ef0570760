#!/usr/bin/env python3
# zookeeper-drill prepare | send | read | remove
# Uses one znode for each message, through ZooKeeper's own shell.
import subprocess
import sys

import zookeeper_ensemble as ensemble
import zookeeper_start_rules as rules
from node_command import CommandError, main

SHELL = ["/opt/brokers/bin/zookeeper-node", "client"]
ROOT = "/cdktf-brokers-drill"


def run(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([*SHELL, *arguments], capture_output=True, text=True, timeout=300, check=False)


def must(*arguments: str) -> str:
    done = run(*arguments)
    if done.returncode:
        raise CommandError(f"{' '.join(arguments)} fails: {done.stderr.strip().rpartition(chr(10))[2]}")
    return done.stdout


def prepare() -> None:
    run("deleteall", ROOT)
    must("create", ROOT)
    declared = ensemble.declared()
    states = ensemble.from_each(declared.members, lambda address: ensemble.ask(address, "srvr"))
    leaders = [each for each, state in states.items() if rules.value_in(state, "Mode") == "leader"]
    print(declared.names(leaders), "zookeeper")


def start_shell() -> subprocess.Popen[str]:
    return subprocess.Popen(
        SHELL, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, bufsize=1
    )


def create(shell: subprocess.Popen[str], message: str) -> bool:
    """Creates a sequential znode, so that duplicates are visible. `version` marks the end of the answer."""
    if shell.stdin is None or shell.stdout is None:
        return False
    try:
        shell.stdin.write(f"create -s {ROOT}/{message}.\nversion\n")
    except BrokenPipeError:
        return False
    created = False
    for line in shell.stdout:
        created = created or line.startswith(f"Created {ROOT}/{message}.")
        if "CLI version" in line:
            break
    return created


def send() -> None:
    shell = start_shell()
    for line in sys.stdin:
        if shell.poll() is not None:
            shell = start_shell()
        print("ok" if create(shell, line.strip()) else "no", flush=True)
    shell.kill()


main(
    {
        "prepare": prepare,
        "send": send,
        "read": lambda: print(must("ls", ROOT)),
        "remove": lambda: must("deleteall", ROOT),
    }
)
