# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`python tools/reference/words.py`: count the written words of the manual, by part.

A word is a run of characters between spaces that has a letter or a digit. Tables, examples and
their output count. What a program writes into a page does not.
"""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
_GENERATED = re.compile(r'<!-- (?:generated:|written by) .*?(?:<!-- end -->|\Z)', re.DOTALL)


def written_words(text: str) -> int:
    """The number of words of a page, without its generated parts."""
    return sum(bool(re.search(r'\w', word)) for word in _GENERATED.sub('', text).split())


def words_by_part() -> Counter[str]:
    """The written words of each part of the navigation."""
    words: Counter[str] = Counter()
    for entry in yaml.safe_load((ROOT / 'mkdocs.yml').read_bytes())['nav']:
        ((part, pages),) = entry.items()
        for name in re.findall(r'[\w/-]+\.md', str(pages)):
            words[part] += written_words((ROOT / 'docs' / name).read_text(encoding='utf-8'))
    return words


if __name__ == '__main__':
    parts = words_by_part()
    for title, count in (*parts.items(), ('All', parts.total())):
        print(f'{title:<12}{count:>7,}')
