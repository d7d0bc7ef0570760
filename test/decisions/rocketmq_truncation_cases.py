from decision_table import Case
from rocketmq_truncation import Cut, Master, Message, cut

EARLIER, LAST, NONE = (10, b"12345"), (15, b"12345"), (0, b"")


def cut_beside(held: list[Message], protected: Message, first_offset: int = 0) -> Cut:
    return cut(Master(held.__contains__, lambda: first_offset), LAST, lambda: protected)


CASES: list[Case] = [
    ("a log that the master has stays whole", lambda: cut_beside([EARLIER, LAST], EARLIER), (20, False)),
    ("an unconfirmed end is erased", lambda: cut_beside([EARLIER], EARLIER), (15, False)),
    ("a log without a confirmed message is erased", lambda: cut_beside([], NONE), (0, False)),
    ("a confirmed message is erased only with consent", lambda: cut_beside([EARLIER], LAST), (0, True)),
    ("so is one at the master's first offset", lambda: cut_beside([], LAST, 15), (0, True)),
    ("a log that has expired is erased", lambda: cut_beside([], LAST, 16), (0, False)),
]
