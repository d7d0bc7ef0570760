"""Runs the table of a module that decides, and then again with each condition of that module inverted.

decision_table.py MODULE_FILE prints the outcome as JSON. The table is `CASES` of MODULE_cases.py.
"""

import ast
import json
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from types import CodeType, ModuleType

# A title, a call, and its result. A call that raises CommandError results in `CommandError: SENTENCE`.
# An expected string that begins with `CommandError: ` need only be the start of the result.
Case = tuple[str, Callable[[], object], object]

OPPOSITES = {"any": "all", "all": "any", "min": "max", "max": "min"}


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


def cases_with(name: str, tree: ast.Module, table: CodeType) -> list[Case]:
    module, cases = ModuleType(name), ModuleType("table")
    sys.modules[name] = module
    exec(compile(ast.fix_missing_locations(tree), name, "exec"), vars(module))
    exec(table, vars(cases))
    return list(cases.CASES)


def is_condition(node: ast.AST, field: str, child: object) -> bool:
    is_test = field in ("test", "ifs") or (isinstance(node, ast.BoolOp) and field == "values")
    return isinstance(child, ast.expr) and (is_test or isinstance(child, ast.Compare))


def inversions(tree: ast.Module) -> Iterator[str]:
    """Changes the tree in one place before each item, which describes the change."""
    for node in list(ast.walk(tree)):
        if isinstance(node, ast.Name) and (name := node.id) in OPPOSITES:
            node.id = OPPOSITES[name]
            yield f"{node.lineno}:{node.col_offset}: {node.id} for {name}"
            node.id = name
        for field, value in list(ast.iter_fields(node)):
            children = value if isinstance(value, list) else [value]
            for child in [each for each in children if is_condition(node, field, each)]:
                changed = [ast.UnaryOp(ast.Not(), each) if each is child else each for each in children]
                setattr(node, field, changed if isinstance(value, list) else changed[0])
                yield f"{child.lineno}:{child.col_offset}: not ({ast.unparse(child)})"
                setattr(node, field, value)


def main(source: Path) -> None:
    sys.path[:0] = [str(source.parent), str(source.parents[2] / "core/node")]
    path = Path(__file__).with_name(f"{source.stem}_cases.py")
    tree, table = ast.parse(source.read_text()), compile(path.read_text(), path, "exec")
    cases = [
        (title, problem_of(call, wanted)) for title, call, wanted in cases_with(source.stem, tree, table)
    ]
    noticed = {
        change: any(problem_of(call, expected) for _, call, expected in cases_with(source.stem, tree, table))
        for change in inversions(tree)
    }
    print(json.dumps({"cases": cases, "noticed": noticed}))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
