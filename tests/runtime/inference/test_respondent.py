# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real models in real processes: whatever becomes of them, whoever asks is answered in time."""

from __future__ import annotations

import hashlib
import logging
import os
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import numpy as np
import psutil
import pytest
import yaml
from tests.waiting import wait_until

from muster.core.types import ConfigurationError
from muster.models.selection.governor import SAFE, Change
from muster.models.selection.training import MOST_STRANGE, Training
from muster.models.serving.model import RELOADED
from muster.models.serving.own_model import OwnModel
from muster.models.serving.respondent import Answer, Respondent
from muster.models.serving.training_file import write_training

DEADLINE_S = 0.25
"""Long enough for busy machines."""
PATIENCE_S = 60.0
ONES = np.ones((1, 3))
STRANGE = 'it was trained on other questions'


def write_model(path: Path, factor: float) -> str:
    """A model that answers with the sum of its inputs, times a factor; returns its checksum."""
    with path.open('wb') as file:
        np.savez(
            file,
            weight_0=np.full((3, 1), factor, np.float32),
            bias_0=np.zeros(1, np.float32),
        )
    return hashlib.sha256(path.read_bytes()).hexdigest()


def write_ladder(folder: Path, *rungs: dict[str, object], **fields: object) -> Path:
    ladder = {
        'ladder': 'sums',
        'period_s': 1.0,
        'deadline_s': DEADLINE_S,
        'last_good_s': 1.0,
        'rungs': list(rungs),
        **fields,
    }
    path = folder / 'sums.yaml'
    path.write_text(yaml.safe_dump(ladder), encoding='utf-8')
    return path


class Asker:
    """Keeps asking, and keeps what it was told."""

    def __init__(self, ladder: Path) -> None:
        self.changes: list[Change] = []
        self.respondent = Respondent(ladder, self.changes.append)
        self.slowest_s = 0.0

    def ask(self, question: np.ndarray = ONES) -> Answer:
        began_at = time.monotonic()
        answer = self.respondent.ask(question)
        self.slowest_s = max(self.slowest_s, time.monotonic() - began_at)
        return answer

    def ask_until(self, wanted: Callable[[Answer], bool]) -> Answer:
        return wait_until(
            lambda: wanted(answer := self.ask()) and answer,
            lambda: self.changes,
            PATIENCE_S,
            step=lambda: time.sleep(0.005),
        )


@contextmanager
def asking(ladder: Path) -> Iterator[Asker]:
    asker = Asker(ladder)
    with asker.respondent:
        yield asker


@pytest.fixture
def two_rungs(tmp_path: Path) -> Path:
    """One that doubles the sum, and one that does not."""
    write_model(tmp_path / 'double.npz', 2.0)
    write_model(tmp_path / 'plain.npz', 1.0)
    return write_ladder(
        tmp_path,
        {'name': 'double', 'model': 'double.npz'},
        {'name': 'plain', 'model': 'plain.npz', 'speed_factor': 0.5},
    )


def value(answer: Answer) -> float:
    return float(answer.values[0][0, 0])


def test_the_best_model_answers(two_rungs: Path) -> None:
    with asking(two_rungs) as asker:
        answer = asker.ask_until(lambda answer: not answer.is_old)
        assert (value(answer), answer.rung, answer.speed_factor) == (6.0, 'double', 1.0)


def test_when_a_models_process_dies_the_next_answers_and_a_new_one_takes_over(
    two_rungs: Path,
) -> None:
    with asking(two_rungs) as asker:
        asker.ask()
        before = asker.respondent.processes['double']
        os.kill(before, signal.SIGKILL)
        answer = asker.ask_until(lambda answer: answer.rung == 'plain')
        assert (value(answer), answer.speed_factor) == (3.0, 0.5)
        assert SAFE not in {change.after for change in asker.changes}
        answer = asker.ask_until(lambda answer: answer.rung == 'double')
        assert value(answer) == 6.0
        assert asker.respondent.processes['double'] != before


def test_who_waits_for_a_model_that_takes_long_to_load_learns_which(
    two_rungs: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr('muster.models.serving.model_process.SLOW_S', 0.0)
    with asking(two_rungs) as asker:
        assert asker.ask_until(lambda answer: not answer.is_old).rung == 'double'
    assert 'double.npz is still being loaded, and has 60 s left' in caplog.text


def test_a_model_whose_file_has_changed_is_not_started_again_and_the_reason_is_known(
    two_rungs: Path,
) -> None:
    with asking(two_rungs) as asker:
        asker.ask_until(lambda answer: answer.rung == 'double' and not answer.is_old)
        write_model(two_rungs.parent / 'double.npz', 9.0)
        os.kill(asker.respondent.processes['double'], signal.SIGKILL)
        governor = asker.respondent.governor
        asker.ask_until(lambda answer: 'is not the model' in governor.flaws[0])
        assert value(asker.ask_until(lambda answer: not answer.is_old)) == 3.0


def test_a_program_answers_where_the_network_breaks(tmp_path: Path) -> None:
    write_model(tmp_path / 'double.npz', 2.0)
    program = 'INPUTS = ((1, 3),)\n\ndef answer(question):\n    return (question[0][:, :1],)\n'
    (tmp_path / 'first.py').write_text(program, encoding='utf-8')
    ladder = write_ladder(
        tmp_path,
        {'name': 'double', 'model': 'double.npz'},
        {'name': 'first', 'model': 'first.py', 'in_process': True},
    )
    with asking(ladder) as asker:
        asker.ask()
        os.kill(asker.respondent.processes['double'], signal.SIGKILL)
        answer = asker.ask_until(lambda answer: answer.rung == 'first' and not answer.is_old)
        assert value(answer) == 1.0
        assert SAFE not in {change.after for change in asker.changes}


def program_above_a_model(folder: Path, program: str) -> Path:
    """A ladder that asks a program first; both answer in the process that asks."""
    (folder / 'program.py').write_text(program, encoding='utf-8')
    write_model(folder / 'plain.npz', 1.0)
    return write_ladder(
        folder,
        {'name': 'program', 'model': 'program.py', 'in_process': True},
        {'name': 'plain', 'model': 'plain.npz', 'in_process': True},
    )


@pytest.mark.parametrize(
    ('answer', 'why'),
    [
        ('()', 'it says nothing'),
        ('question[0] / 0 * 0', 'its answer is not finite'),
        ('[][int(question[0][0, 0])]', 'IndexError: list index out of range'),
        ('7 + 0 * question[0][:, :1]', 'it has given the same answer to 50 questions'),
    ],
)
def test_where_a_program_fails_the_next_model_answers_the_same_question(
    tmp_path: Path, answer: str, why: str
) -> None:
    program = (
        'import numpy\nnumpy.seterr(all="ignore")\nINPUTS = ((1, 3),)\n\n'
        'def answer(question):\n'
        f'    return question[0] if question[0].max() < 1 else {answer}\n'
    )
    with asking(program_above_a_model(tmp_path, program)) as asker:
        for number in range(1, 100):
            answered = asker.ask(number * ONES)
            if asker.changes:
                break
        assert value(answered) == 3.0 * number
        assert asker.changes == [Change('program', 'plain', why)]


@pytest.mark.parametrize(
    ('program', 'words'),
    [
        ('import nothing_of_this_name', 'program.py is no program that answers: ModuleNotFound'),
        ('INPUTS = (1, 3)\nanswer = tuple', 'it needs a function `answer`, and `INPUTS`'),
        ('INPUTS = ((1, 3),)\ndef answer(question): 1 / 0', 'shape (1, 3): ZeroDivisionError'),
    ],
)
def test_a_program_that_cannot_be_run_is_left_out(
    tmp_path: Path, program: str, words: str, caplog: pytest.LogCaptureFixture
) -> None:
    with asking(program_above_a_model(tmp_path, program)) as asker:
        assert value(asker.ask()) == 3.0
    assert words in caplog.text


def test_a_model_that_hangs_keeps_nobody_waiting(two_rungs: Path) -> None:
    with asking(two_rungs) as asker:
        asker.ask()
        for process in asker.respondent.processes.values():
            os.kill(process, signal.SIGSTOP)
        answer = asker.ask()
        assert answer.is_old
        assert value(answer) == 6.0, 'the last good answer stands in'
        answer = asker.ask_until(lambda answer: answer.is_safe)
        assert answer.speed_factor == 0.0
        asker.ask_until(lambda answer: answer.rung == 'double')
        assert asker.slowest_s < 2 * DEADLINE_S


def test_an_old_answer_stands_in_for_as_many_questions_only(two_rungs: Path) -> None:
    with asking(two_rungs) as asker:
        asker.ask_until(lambda answer: not answer.is_old)
        for process in asker.respondent.processes.values():
            os.kill(process, signal.SIGSTOP)
        answer = asker.ask(np.ones((2, 3)))
        assert (answer.is_old, answer.is_safe, answer.speed_factor) == (True, True, 0.0)
        answer = asker.ask()
        assert (answer.is_old, value(answer)) == (True, 6.0)


def test_a_model_may_have_found_nothing(tmp_path: Path) -> None:
    """Detectors that answer with a row for each thing have none then."""
    program = 'INPUTS = ((1, 3),)\n\ndef answer(question):\n    return question[0][:0]\n'
    (tmp_path / 'blind.py').write_text(program, encoding='utf-8')
    ladder = write_ladder(tmp_path, {'name': 'blind', 'model': 'blind.py'}, stuck_calls=0)
    with asking(ladder) as asker:
        answer = asker.ask_until(lambda answer: not answer.is_old)
        assert answer.values[0].shape == (0, 3)
        assert asker.changes == []


def test_who_asks_is_warned_of_models_that_answer_otherwise(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    write_model(tmp_path / 'sum.npz', 1.0)
    with (tmp_path / 'all.npz').open('wb') as file:
        np.savez(file, weight_0=np.eye(3, dtype='f4'), bias_0=np.zeros(3, np.float32))
    rungs = [{'name': name, 'model': f'{name}.npz', 'in_process': True} for name in ('sum', 'all')]
    with asking(write_ladder(tmp_path, *rungs)) as asker:
        assert value(asker.ask()) == 3.0
    assert "rung 'all' answers with arrays of the shapes ((1, 3),), but 'sum'" in caplog.text


def test_when_one_model_hangs_the_next_answers_though_no_old_answer_may_stand_in(
    two_rungs: Path,
) -> None:
    rungs = [{'name': name, 'model': f'{name}.npz'} for name in ('double', 'plain')]
    with asking(write_ladder(two_rungs.parent, *rungs, last_good_s=0.0)) as asker:
        asker.ask_until(lambda answer: answer.rung == 'double' and not answer.is_old)
        os.kill(asker.respondent.processes['double'], signal.SIGSTOP)
        answer = asker.ask()
        assert (answer.is_safe, answer.speed_factor) == (True, 0.0)
        assert value(asker.ask_until(lambda answer: not answer.is_safe)) == 3.0
        assert SAFE not in {change.after for change in asker.changes}


def test_a_model_in_the_process_that_asks_answers_in_the_place_of_one_that_hangs(
    tmp_path: Path,
) -> None:
    write_model(tmp_path / 'double.npz', 2.0)
    write_model(tmp_path / 'plain.npz', 1.0)
    ladder = write_ladder(
        tmp_path,
        {'name': 'double', 'model': 'double.npz'},
        {'name': 'plain', 'model': 'plain.npz', 'in_process': True},
    )
    with asking(ladder) as asker:
        asker.ask_until(lambda answer: answer.rung == 'double' and not answer.is_old)
        (hanging,) = asker.respondent.processes.values()
        os.kill(hanging, signal.SIGSTOP)
        answer = asker.ask()
        assert (value(answer), answer.rung, answer.is_old) == (3.0, 'plain', False)


def test_where_memory_is_short_models_that_are_not_needed_have_no_process(tmp_path: Path) -> None:
    factors = {'best': 4.0, 'good': 3.0, 'fair': 2.0, 'own': 1.0}
    for name, factor in factors.items():
        write_model(tmp_path / f'{name}.npz', factor)
    rungs = [
        {'name': name, 'model': f'{name}.npz', 'in_process': name == 'own'} for name in factors
    ]
    with asking(write_ladder(tmp_path, *rungs, memory_mb=1)) as asker:
        respondent = asker.respondent
        assert len(respondent.processes) == 2
        assert 'best' in respondent.processes
        for name in ('best', 'good'):
            asker.ask_until(lambda answer, name=name: value(answer) == 3.0 * factors[name])
            (tmp_path / f'{name}.npz').unlink()  # or it may be back before the next has started
            os.kill(respondent.processes[name], signal.SIGKILL)
        answer = asker.ask_until(lambda answer: value(answer) == 3.0 * factors['fair'])
        assert answer.rung == 'fair', 'it has a process again'
        assert len(respondent.processes) <= 2
        assert SAFE not in {change.after for change in asker.changes}


def test_models_and_who_asks_them_go_before_other_programs(
    two_rungs: Path, caplog: pytest.LogCaptureFixture
) -> None:
    """Where the system allows it; else a warning says what to do."""
    ladder = write_ladder(two_rungs.parent, {'name': 'a', 'model': 'plain.npz'}, priority=5)
    with caplog.at_level(logging.WARNING), asking(ladder) as asker:
        (worker,) = asker.respondent.processes.values()
        priorities = [os.sched_getparam(one).sched_priority for one in (0, worker)]
    assert priorities == ([0, 0] if 'no real-time priority' in caplog.text else [6, 5])
    assert os.sched_getparam(0).sched_priority == 0


def test_where_priority_is_not_allowed_a_warning_names_the_remedy(
    two_rungs: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(*arguments: object) -> None:
        raise PermissionError

    monkeypatch.setattr(os, 'sched_setscheduler', refuse)
    ladder = write_ladder(two_rungs.parent, {'name': 'a', 'model': 'plain.npz'}, priority=5)
    with caplog.at_level(logging.WARNING), asking(ladder) as asker:
        assert value(asker.ask_until(lambda answer: not answer.is_old)) == 3.0
    assert 'rtprio 99' in caplog.text


def test_a_question_that_hardly_differs_needs_no_model(tmp_path: Path) -> None:
    write_model(tmp_path / 'plain.npz', 1.0)
    rung = {'name': 'plain', 'model': 'plain.npz'}
    with asking(write_ladder(tmp_path, rung, reuse_s=60.0, alike=0.5)) as asker:
        assert value(asker.ask_until(lambda answer: not answer.is_old)) == 3.0
        for process in asker.respondent.processes.values():
            os.kill(process, signal.SIGSTOP)
        answer = asker.ask(ONES + 0.1)
        assert (value(answer), answer.is_old) == (3.0, False)
        assert asker.ask(ONES + 1.0).is_old


def test_poisoned_weights_and_a_poisoned_question_are_told_apart(tmp_path: Path) -> None:
    write_model(tmp_path / 'poisoned.npz', np.nan)
    write_model(tmp_path / 'plain.npz', 1.0)
    ladder = write_ladder(
        tmp_path,
        {'name': 'poisoned', 'model': 'poisoned.npz'},
        {'name': 'plain', 'model': 'plain.npz'},
    )
    with asking(ladder) as asker:
        answer = asker.ask()
        assert (value(answer), answer.is_old) == (3.0, False), 'at once, by the next model'
        assert asker.changes == [Change('poisoned', 'plain', 'its answer is not finite')]
        answer = asker.ask(np.array([[1.0, np.nan, 1.0]]))
        assert (value(answer), answer.is_old) == (3.0, True)
        assert len(asker.changes) == 1, 'no model is to blame'


@pytest.mark.parametrize('shape', [(1, 2), (0, 3)])
def test_a_question_that_no_model_can_take_is_not_their_fault(
    two_rungs: Path, shape: tuple[int, int]
) -> None:
    with asking(two_rungs) as asker:
        with pytest.raises(ValueError, match='but the models take') as caught:
            asker.respondent.ask(np.ones(shape))
        assert f'its shapes are ({shape},)' in str(caught.value)
        assert asker.ask_until(lambda answer: not answer.is_old).rung == 'double'
        assert asker.changes == []


def test_answers_out_of_bounds_are_not_used(tmp_path: Path) -> None:
    write_model(tmp_path / 'wild.npz', 100.0)
    ladder = write_ladder(tmp_path, {'name': 'wild', 'model': 'wild.npz'}, least=-10, most=10)
    with asking(ladder) as asker:
        assert asker.ask_until(lambda answer: answer.rung == SAFE).is_safe


def test_a_model_is_not_trusted_with_questions_unlike_those_of_its_training(
    tmp_path: Path,
) -> None:
    write_model(tmp_path / 'double.npz', 2.0)
    write_model(tmp_path / 'plain.npz', 1.0)
    usual = np.random.default_rng(0).normal(1.0, 0.1, (500, 3))
    write_training(tmp_path / 'known.npz', Training.of(usual))
    ladder = write_ladder(
        tmp_path,
        {'name': 'double', 'model': 'double.npz', 'trained_on': 'known.npz'},
        {'name': 'plain', 'model': 'plain.npz'},
    )
    with asking(ladder) as asker:
        for question in usual[:50]:
            asker.ask(question[np.newaxis])
        assert not any(STRANGE in change.why for change in asker.changes)
        answers = [asker.ask(9.0 * ONES) for _ in range(MOST_STRANGE)]
        assert (value(answers[-1]), answers[-1].rung) == (27.0, 'plain')
        assert any(STRANGE in change.why for change in asker.changes)
        asker.ask_until(lambda answer: answer.rung == 'double')


def test_statistics_of_another_model_leave_it_out(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    write_model(tmp_path / 'plain.npz', 1.0)
    write_training(tmp_path / 'known.npz', Training.of(np.ones((500, 4))))
    rung = {'name': 'plain', 'model': 'plain.npz'}
    ladder = write_ladder(tmp_path, {**rung, 'name': 'other', 'trained_on': 'known.npz'}, rung)
    with caplog.at_level(logging.WARNING), asking(ladder) as asker:
        assert asker.ask_until(lambda answer: not answer.is_old).rung == 'plain'
    assert 'questions of 4 values, but the model takes 3' in caplog.text


def test_a_model_that_is_not_the_one_asked_for_is_left_out(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    write_model(tmp_path / 'other.npz', 2.0)
    checksum = write_model(tmp_path / 'plain.npz', 1.0)
    ladder = write_ladder(
        tmp_path,
        {'name': 'other', 'model': 'other.npz', 'sha256': checksum},
        {'name': 'plain', 'model': 'plain.npz', 'sha256': checksum},
    )
    with caplog.at_level(logging.WARNING), asking(ladder) as asker:
        assert asker.ask().rung == 'plain'
    assert "rung 'other' is left out" in caplog.text
    (tmp_path / 'plain.npz').write_bytes(b'no model')
    with pytest.raises(ConfigurationError, match='none of its models can be used'):
        Respondent(ladder)


@pytest.mark.parametrize(
    ('rung', 'words'),
    [
        ({'name': 'a', 'model': 'none.onnx'}, 'is not there'),
        ({'name': 'a', 'model': 'no_such_package:a.onnx'}, "package 'no_such_package'"),
        ({'name': 'a', 'model': 'a.onnx', 'sha256': 'abc'}, 'sha256'),
        (
            {'name': 'a', 'model': 'a.npz', 'trained_on': 'b.npz'},
            '`trained_on` of rung .* not there',
        ),
        ({'name': 'a', 'model': 'a.npz', 'trained_on': 'a.npz'}, 'no statistics of a training'),
    ],
)
def test_mistakes_in_a_ladder_file_are_named(
    tmp_path: Path, rung: dict[str, object], words: str
) -> None:
    write_model(tmp_path / 'a.npz', 1.0)
    with pytest.raises(ConfigurationError, match=words):
        Respondent(write_ladder(tmp_path, rung))


def test_weights_that_change_in_memory_are_noticed_and_told(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Those of the first layer too, which zeros would not show."""
    monkeypatch.setattr('muster.models.serving.model.RECHECK_S', 0.0)
    write_model(tmp_path / 'double.npz', 2.0)
    write_model(tmp_path / 'plain.npz', 1.0)
    rungs = [
        {'name': name, 'model': f'{name}.npz', 'in_process': True} for name in ('double', 'plain')
    ]
    with asking(write_ladder(tmp_path, *rungs)) as asker:
        assert value(asker.ask()) == 6.0
        model = asker.respondent._models[0]
        assert isinstance(model, OwnModel)
        ((weights, _),) = model._model._network._layers
        weights[0] += 1e-3
        assert value(asker.ask()) == pytest.approx(6.001)
        assert value(asker.ask()) == 3.0
        assert asker.changes == [Change('double', 'plain', RELOADED)]
        assert value(asker.ask_until(lambda answer: answer.rung == 'double')) == 6.0


def test_without_onnx_runtime_models_that_need_numpy_alone_answer(
    tmp_path: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / 'onnxruntime.py').write_text('raise ImportError', 'utf-8')
    monkeypatch.setenv('PYTHONPATH', str(tmp_path), prepend=os.pathsep)
    (tmp_path / 'network.onnx').touch()
    write_model(tmp_path / 'plain.npz', 1.0)
    rungs = [
        {'name': one.partition('.')[0], 'model': one} for one in ('network.onnx', 'plain.npz')
    ]
    with asking(write_ladder(tmp_path, *rungs)) as asker:
        assert value(asker.ask_until(lambda answer: not answer.is_old)) == 3.0
    assert "'network' is left out" in caplog.text
    assert 'pip install onnxruntime' in caplog.text


def test_models_that_take_too_much_power_are_left_out(two_rungs: Path) -> None:
    rungs = [
        {'name': name, 'model': f'{name}.npz', 'typical_s': typical_s}
        for name, typical_s in (('double', 0.2), ('plain', 0.01))
    ]
    ladder = write_ladder(two_rungs.parent, *rungs, processor_w=10.0, power_w=1.0)
    with asking(ladder) as asker:
        assert [rung.energy_j for rung in asker.respondent.governor.ladder.rungs] == [2.0, 0.1]
        assert value(asker.ask_until(lambda answer: not answer.is_old)) == 3.0


def test_a_question_may_be_a_list_of_numbers(two_rungs: Path) -> None:
    with asking(two_rungs) as asker:
        answer = asker.respondent.ask([1.0, 2.0, 3.0])
        assert answer.values[0].tolist() == [[12.0]]


def test_models_that_take_different_questions_make_no_ladder(two_rungs: Path) -> None:
    with (two_rungs.parent / 'wide.npz').open('wb') as file:
        np.savez(file, weight_0=np.ones((4, 1), np.float32), bias_0=np.zeros(1, np.float32))
    rungs = [{'name': name, 'model': f'{name}.npz'} for name in ('plain', 'wide')]
    before = psutil.Process().children()
    with pytest.raises(
        ConfigurationError, match=r"'plain' takes \(\(0, 3\),\) and 'wide' \(\(0, 4"
    ):
        Respondent(write_ladder(two_rungs.parent, *rungs))
    assert psutil.Process().children() == before
