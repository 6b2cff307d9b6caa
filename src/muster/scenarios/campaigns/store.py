# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The results of a campaign in an SQLite file, keyed by configuration and seed."""

from __future__ import annotations

import fcntl
import os
import sqlite3
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import msgspec

from muster.client.exits import FailedError
from muster.core.formats import CAMPAIGN
from muster.core.types import ConfigurationError
from muster.runtime.storage.sqlite_version import user_version
from muster.scenarios.campaigns.campaign_file import (
    EARLIER_RELEASES,
    FIRST_METRICS,
    LATER_METRICS,
    METRICS,
    ORDER_TIME,
    Plan,
    label,
)
from muster.scenarios.campaigns.code import PluginCode, own_digest
from muster.scenarios.campaigns.estimates import Values
from muster.scenarios.campaigns.measuring import Details
from muster.scenarios.campaigns.running import (
    BROKEN,
    CRASHED,
    HUNG,
    OK,
    PLUGIN_FAILED,
    Job,
    Outcome,
)

_COLUMNS = ', '.join(METRICS)
_DETAILED = 'LEFT JOIN details USING (key, seed) LEFT JOIN order_times USING (key, seed)'
_DETAILS = msgspec.json.Decoder(Details)
_TABLES = ('runs', 'details', 'fallbacks', 'order_times', 'checks')
_OURS = 'runs JOIN wanted USING (key) WHERE seed < :seeds'


class CountedFallback(NamedTuple):
    """A `Fallback`, with the number of runs that had it."""

    kind: str
    name: str
    cause: str
    is_defect: bool
    runs: int

    def __str__(self) -> str:
        return f'Fallback in {self.runs} {"run" if self.runs == 1 else "runs"}: {self.cause}'


class Store:
    """The file may hold runs of other versions of the campaign, or of the code; they are kept and
    not counted.

    The table `runs` is that of release 0.2.0, and the others have what was added since.
    """

    def __init__(self, database: sqlite3.Connection, plan: Plan) -> None:
        self._database, self._plan = database, plan
        self._seeds = {'seeds': plan.most_seeds}
        database.executescript(
            'PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; '
            'CREATE TABLE IF NOT EXISTS runs (key, seed, configuration, status, detail, command, '
            f'{", ".join(FIRST_METRICS)}, PRIMARY KEY (key, seed)) WITHOUT ROWID; '
            'CREATE TABLE IF NOT EXISTS details (key, seed, '
            f'{", ".join(LATER_METRICS)}, json, PRIMARY KEY (key, seed)); '
            'CREATE TABLE IF NOT EXISTS fallbacks (key, seed, kind, name, is_defect, cause, '
            'PRIMARY KEY (key, seed, kind, name, is_defect)); '
            f'CREATE TABLE IF NOT EXISTS order_times (key, seed, {ORDER_TIME}, '
            'PRIMARY KEY (key, seed)); '
            'CREATE TABLE IF NOT EXISTS checks (key, seed, unchecked, warning, '
            'PRIMARY KEY (key, seed)); '
            'CREATE TABLE IF NOT EXISTS code (key PRIMARY KEY, own, plugins); '
            'CREATE TEMP TABLE wanted (key PRIMARY KEY); '
            'CREATE TEMP TABLE cells (axis, value, key, PRIMARY KEY (axis, value, key));'
        )
        with database:
            for configuration in plan.configurations():
                key = plan.key(configuration)
                database.execute('INSERT INTO wanted VALUES (?)', (key,))
                cells = ((axis, label(value), key) for axis, value in configuration.items())
                database.executemany('INSERT INTO cells VALUES (?, ?, ?)', cells)

    def _codes(self) -> Iterator[tuple[str, tuple[str, str] | None, tuple[str, str]]]:
        """Yield each key with the stored and the present digests of muster and of its plug-ins."""
        plugins, plan = PluginCode(), self._plan
        stored = {key: (a, b) for key, a, b in self._database.execute('SELECT * FROM code')}
        for configuration in plan.configurations():
            key = plan.key(configuration)
            yield key, stored.get(key), (own_digest(), plugins.digest([plan.team, configuration]))

    def follow_code(self) -> None:
        """Set the runs of other code aside, and bring back those that this code has made."""
        with self._database as database:
            for key, stored, present in (one for one in self._codes() if one[1] != one[2]):
                aside, back = ('@'.join((key, *one)) for one in (stored or present, present))
                moves = ((aside, key), (key, back)) if stored else ()
                for table in _TABLES:
                    database.executemany(
                        f'UPDATE OR REPLACE {table} SET key = ? WHERE key = ?', moves
                    )
                database.execute('INSERT OR REPLACE INTO code VALUES (?, ?, ?)', (key, *present))

    def code_notes(self) -> list[str]:
        """Say if muster has changed since the runs; ConfigurationError if a plug-in has."""
        changed = [
            stored[1] != present[1]
            for key, stored, present in (() if self._plan.release else self._codes())
            if stored and stored != present and self.seeds_of(key)
        ]
        if any(changed):
            raise ConfigurationError(
                'a plug-in has changed, or is missing, since these runs began; run the campaign '
                'again without --report-only, or restore that code'
            )
        note = (
            'These results are of another build of muster. Run the campaign again to update them.'
        )
        return [note] if changed else []

    def add(self, job: Job, outcome: Outcome, command: str) -> None:
        """Once this returns, the result survives the end of the process."""
        run = self._plan.key(job.configuration), job.seed
        texts = label(job.configuration), outcome.status, outcome.detail, command
        details = outcome.details and msgspec.json.encode(outcome.details).decode()
        rows = {
            'runs': (*run, *texts, *map(outcome.metrics.get, FIRST_METRICS)),
            'details': (*run, *map(outcome.metrics.get, LATER_METRICS), details),
            'order_times': (*run, outcome.metrics.get(ORDER_TIME)),
            'checks': (*run, '\n'.join(outcome.unchecked), ''),
        }
        with self._database:
            for table, row in rows.items():
                marks = ', '.join('?' * len(row))
                self._database.execute(f'INSERT OR REPLACE INTO {table} VALUES ({marks})', row)
            self._database.execute('DELETE FROM fallbacks WHERE key = ? AND seed = ?', run)
            self._database.executemany(
                'INSERT OR IGNORE INTO fallbacks VALUES (?, ?, ?, ?, ?, ?)',
                ((*run, *one.key, one.cause) for one in outcome.fallbacks),
            )

    def seeds_of(self, key: str) -> set[int]:
        """Those with a run, whatever it came to."""
        query = 'SELECT seed FROM runs WHERE key = :key AND seed < :seeds'
        return {seed for (seed,) in self._database.execute(query, self._seeds | {'key': key})}

    def has(self, key: str, seed: int) -> bool:
        query = 'SELECT 1 FROM runs WHERE key = ? AND seed = ?'
        return self._database.execute(query, (key, seed)).fetchone() is not None

    def forget_unfinished(self) -> None:
        """Have the runs that crashed, hung or lost a plug-in count as missing."""
        with self._database:
            self._database.execute(
                'DELETE FROM runs WHERE status IN (?, ?, ?) AND key IN wanted',
                (CRASHED, HUNG, PLUGIN_FAILED),
            )

    def counts(self) -> dict[str, int]:
        """Runs by status."""
        query = f'SELECT status, count(*) FROM {_OURS} GROUP BY status'
        return dict(self._database.execute(query, self._seeds))

    def problems(self, most: int) -> list[tuple[str, str, str]]:
        """Status, detail and command of runs that are not ok."""
        query = f"SELECT status, detail, command FROM {_OURS} AND status != '{OK}' LIMIT {most}"
        return self._database.execute(query, self._seeds).fetchall()

    def check_notes(self) -> Iterator[str]:
        """Say what the runs did not check, and how many of an earlier release had a warning."""
        ours = 'checks JOIN runs USING (key, seed) WHERE key IN wanted AND seed < :seeds'
        found = self._database.execute(f'SELECT DISTINCT unchecked FROM {ours}', self._seeds)
        if parts := dict.fromkeys(part for (text,) in found for part in text.splitlines()):
            yield f'Not checked: {"; ".join(parts)}.'
        query = f"SELECT count(*), min(warning), command FROM {ours} AND warning != ''"
        runs, warning, command = self._database.execute(query, self._seeds).fetchone()
        if runs:
            yield f'WARNING in {runs} of the runs, such as `{command}`: {warning}'

    def fallbacks(self, key: str = '') -> list[CountedFallback]:
        """Those of all runs, or of one configuration. Defects come first."""
        found = self._database.execute(
            'SELECT kind, name, min(cause), is_defect, count(*) FROM fallbacks JOIN runs '
            f'USING (key, seed) WHERE key {"= :key" if key else "IN wanted"} AND seed < :seeds '
            'GROUP BY is_defect, kind, name ORDER BY is_defect DESC, kind, name',
            self._seeds | {'key': key},
        )
        return [
            CountedFallback(kind, name, cause, bool(is_defect), runs)
            for kind, name, cause, is_defect, runs in found
        ]

    def of_configuration(self, key: str) -> Iterator[tuple[Values, Details | None]]:
        """Each run that was measured."""
        found = self._database.execute(
            f'SELECT {_COLUMNS}, json FROM runs {_DETAILED} WHERE key = :key AND seed < :seeds '
            f"AND status IN ('{OK}', '{BROKEN}') ORDER BY seed",
            self._seeds | {'key': key},
        )
        for *values, text in found:
            try:
                yield self._as_stored(values), _DETAILS.decode(text) if text else None
            except (msgspec.DecodeError, TypeError) as error:
                raise sqlite3.DataError(f'the details of a run are damaged ({error})') from error

    def order_times(self, key: str) -> dict[int, float]:
        """Return the mean time [s] from order to done of one configuration, by seed."""
        query = (
            f'SELECT seed, {ORDER_TIME} FROM runs JOIN order_times USING (key, seed) WHERE '
            f"key = :key AND seed < :seeds AND status = '{OK}' AND {ORDER_TIME} IS NOT NULL"
        )
        return dict(self._database.execute(query, self._seeds | {'key': key}))

    def of_axis(self, axis: str, value: str) -> Iterator[Values]:
        """For each seed, the means over all configurations with one value of an axis."""
        means = ', '.join(f'avg({name})' for name in METRICS)
        found = self._database.execute(
            f'SELECT {means} FROM cells JOIN runs USING (key) {_DETAILED} '
            'WHERE axis = :axis AND value = :value AND seed < :seeds GROUP BY seed',
            self._seeds | {'axis': axis, 'value': value},
        )
        return map(self._as_stored, found)

    def _as_stored(self, values: Values) -> Values:
        """Results up to release 0.5.0 have no order time, and keep their former length."""
        is_shorter = self._plan.release in ('0.2.0', '0.3.0', '0.4.0', '0.5.0')
        return values[:-1] if is_shorter and values[-1] is None else values


def with_stored_release(folder: Path, plan: Plan) -> Plan:
    """The plan by which to report a folder that may hold only an earlier release's results."""
    for candidate in (plan, *(replace(plan, release=one) for one in EARLIER_RELEASES)):
        with open_store(folder, candidate, to_read=True) as store:
            if store.counts():
                return candidate
    return plan


@contextmanager
def open_store(folder: Path, plan: Plan, *, to_read: bool = False) -> Iterator[Store]:
    """The results in a folder. One process at a time adds to them; others may open them `to_read`,
    and see them as they were at that moment."""
    path = folder / 'results.sqlite'
    with ExitStack() as stack:
        try:
            CAMPAIGN.check(user_version(path), path)
            folder.mkdir(parents=True, exist_ok=True)
            if not to_read:
                lock = os.open(folder / '.lock', os.O_WRONLY | os.O_CREAT, 0o666)
                stack.callback(os.close, lock)
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise ConfigurationError(
                f'{folder}: another campaign is running there; wait for it, see its results with '
                '--report-only, or choose another --out'
            ) from None
        except OSError as error:
            raise ConfigurationError(
                f'{folder}: cannot be written to ({error.strerror}); choose another --out'
            ) from error
        try:
            database = stack.enter_context(closing(sqlite3.connect(path)))
            store = Store(database, plan)
            if to_read:
                database.execute('BEGIN')
            else:
                database.execute(f'PRAGMA user_version = {CAMPAIGN.version}')
                store.follow_code()
            yield store
        except sqlite3.Error as error:
            if 'disk is full' in str(error) or 'I/O error' in str(error):
                raise FailedError(
                    f'{path}: {error}; the results so far are kept: make room and run this again'
                ) from error
            raise ConfigurationError(
                f'{path}: {error}; move it away to start afresh, or choose another --out'
            ) from error
