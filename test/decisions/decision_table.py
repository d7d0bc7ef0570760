"""Runs a table of decisions, and then again with each condition of the code that decides inverted.

decision_table.py NAME... prints the outcomes as JSON. A table is `CASES` of NAME_cases.py.
It covers the module NAME, unless its `COVERS` names the functions of each file, or `*` for all.
"""

import json
import sys
from collections.abc import Callable, Mapping
from importlib import import_module

from node_code import SWITCHES, compile_source, install_loader

# A title, a call, and its result. A call that raises CommandError results in `CommandError: SENTENCE`.
# An expected string that begins with `CommandError: ` need only be the start of the result.
Case = tuple[str, Callable[[], object], object]


def problem_of(call: Callable[[], object], expected: object) -> str:
    try:
        result = call()
    except Exception as error:
        result = f"{type(error).__name__}: {error}"
        if (
            isinstance(expected, str)
            and expected.startswith("CommandError: ")
            and result.startswith(expected)
        ):
            return ""
    return "" if result == expected else f"expected {expected!r}, got {result!r}"


def find_conditions(covers: Mapping[str, str]) -> list[int]:
    found = []
    for module, owners in covers.items():
        compile_source(module)
        for owner in owners.split():
            indexes = [
                index
                for index, each in enumerate(SWITCHES.conditions)
                if each.module == module and owner in ("*", each.owner)
            ]
            if not indexes:
                raise LookupError(f"{module} has no condition in {owner}")
            found += indexes
    return found


def run_case(case: Case, inverted: int | None) -> str:
    SWITCHES.reset(inverted)
    return problem_of(*case[1:])


def run_table(name: str) -> dict[str, object]:
    SWITCHES.reset(None)
    table = import_module(f"{name}_cases")
    runs = [(case, run_case(case, None), SWITCHES.evaluated) for case in table.CASES]
    shortest_first = sorted(runs, key=lambda run: len(run[2]))
    conditions = find_conditions(getattr(table, "COVERS", {name: "*"}))
    unnoticed = [
        SWITCHES.conditions[index]
        for index in conditions
        if not any(run_case(case, index) for case, _, evaluated in shortest_first if index in evaluated)
    ]
    return {
        "name": name,
        "cases": [(case[0], problem) for case, problem, _ in runs],
        "inverted": len(conditions),
        "unnoticed": [f"{each.module}.py:{each.line}:{each.column}" for each in unnoticed],
    }


if __name__ == "__main__":
    install_loader()
    print(json.dumps([run_table(name) for name in sys.argv[1:]]))
