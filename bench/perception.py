# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a camera to the speed limit with a real detector, against one plain node.

    optimum-cli export onnx --model facebook/detr-resnet-50 --task object-detection detr
    python bench/perception.py --model detr --photographs val2017 --labels instances.json --json

`bench/README.md` defines the figures.
"""

from __future__ import annotations

import argparse
import os
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import numpy as np
import yaml
from aims import Aim, Bound
from harness import Peer, Report, exit_status, parser, publish

from muster.core.model_versions import Gates
from muster.core.types import ConfigurationError
from muster.models.building.builder import BuildOptions, build_ladder
from muster.models.serving.ladder_file import LadderFile, locate_sample, read_ladder
from muster.models.vision.photographs import Samples, read_photographs
from muster.models.vision.pictures import open_picture, to_rgb
from muster.runtime.processes.isolation import simulation_environment

AIMS = {
    'cpu_vs_plain': Aim(Bound.AT_MOST, 1.1),
    'found_throttled_vs_calm': Aim(Bound.AT_LEAST, 0.8),
    'bytes_vs_jpeg': Aim(Bound.AT_MOST, 1.3),
    'gates_wrong': Aim(Bound.AT_MOST, 0),
    'blind_metres': Aim(Bound.AT_MOST, 0),
}
PARTS = 'cpu', 'serving', 'bytes', 'blind', 'gates'
DEADLINE_LATENCIES = 1.5
PATIENT_LATENCIES = 2.5
"""The deadline while both sides compute at once, and slow each other down."""
BUILT_FROM, SCENES, BORROWED = 32, 20, 3
"""Photographs."""


def main(arguments: Sequence[str] | None = None) -> int:
    options = _parser().parse_args(arguments)
    report = Report('perception', 'A camera ladder with DETR', ('figure', 'measured', 'aim'))
    failures: list[str] = []
    if (options.model or options.ladder) and options.photographs and options.labels:
        report.peer = Peer.package('onnxruntime', 'one plain rclpy node')
        try:
            with tempfile.TemporaryDirectory() as scratch:
                failures = _measure(options, Path(scratch), report)
        except ConfigurationError as error:
            print(error, file=sys.stderr)
            return 2
    else:
        report.notes.append('Not measured: give --model, --photographs and --labels.')
    for name, value in report.figures.items():
        aim = AIMS.get(name)
        report.row(
            name,
            f'{value:.3g}',
            f'{aim}{"" if aim.is_met_by(value) else ": MISSED"}' if aim else '',
        )
    publish(report, options.json)
    return exit_status(failures)


def _parser() -> argparse.ArgumentParser:
    options = parser('From a camera to the speed limit with a real detector.')
    options.add_argument('--model', type=Path, help='the exported folder of a DETR model')
    options.add_argument('--photographs', type=Path, help='a folder of photographs with people')
    options.add_argument('--labels', type=Path, help="their labels in COCO's JSON format")
    options.add_argument(
        '--ladder',
        type=Path,
        help='in place of --model, its ladder with `--neighbours person`, built from others',
    )
    options.add_argument('--only', choices=PARTS, action='append', help='may be repeated')
    return options


def _measure(options: argparse.Namespace, scratch: Path, report: Report) -> list[str]:
    built = options.ladder or _build(options, scratch)
    ladder, parts = read_ladder(built)[0], options.only or PARTS
    if not (ladder.decoder and ladder.camera and ladder.camera.neighbours == ('person',)):
        raise ConfigurationError(f'build {built} with --camera and --neighbours person')
    skipped, calls = (
        0 if options.ladder else BUILT_FROM,
        12 if options.quick else Gates().min_calls,
    )
    read = read_photographs(
        options.photographs, skipped + calls, options.labels, ladder.decoder.labels
    )
    samples = Samples(read.photographs[skipped:], read.classes)
    if len(samples.photographs) < calls:
        raise ConfigurationError(f'give {skipped + calls} labelled photographs or more')
    failures = []
    if {*parts} - {'gates'}:
        failures = _live(built, samples, parts, 8 if options.quick else SCENES, scratch, report)
    if 'gates' in parts:
        _gates(ladder, built.parent, samples, scratch, report)
    return failures


def _build(options: argparse.Namespace, scratch: Path) -> Path:
    wanted = BuildOptions(
        options.model,
        options.photographs,
        name='people',
        folder=scratch / 'ladder',
        most_samples=BUILT_FROM,
        labels=options.labels,
        camera='camera/image_raw',
        neighbours=('person',),
    )
    return build_ladder(wanted, lambda step: print(step, file=sys.stderr)).ladder


def _gates(
    ladder: LadderFile, folder: Path, samples: Samples, scratch: Path, report: Report
) -> None:
    from parts.perception.gates import DAMAGED, EQUIVALENT, judge_versions

    gates = Gates(min_calls=len(samples.photographs))
    verdicts = judge_versions(ladder, folder, samples, gates, scratch)
    for kind, suffix in enumerate(('', '_all_classes', '_raw_outputs')):
        report.figures[f'gates_wrong{suffix}'] = sum(
            verdicts[name].is_accepted[kind] != (name in EQUIVALENT)
            for name in (*EQUIVALENT, *DAMAGED)
        )
    report.more['versions'] = {name: vars(one) for name, one in verdicts.items()}


def _timed_ladder(built: Path, latency_s: float, scratch: Path, report: Report) -> Path:
    """Write the ladder with the benchmark's camera, and a deadline from its calm latency."""
    from parts.perception.rig import FRAME_S, MOUNT

    ladder, models = read_ladder(built)
    sample = locate_sample(built, ladder)
    deadline_s = round(DEADLINE_LATENCIES * latency_s, 3)
    report.figures |= {'calm_latency_s': latency_s, 'deadline_s': deadline_s}
    content = yaml.safe_load(built.read_text(encoding='utf-8'))
    content |= {
        'period_s': deadline_s,
        'deadline_s': deadline_s,
        'sample': str(sample and sample.absolute()),
    }
    content['camera'] |= {
        'topic': 'camera/image_raw',
        'mount': MOUNT,
        'max_age_s': 2 * (2 * deadline_s + FRAME_S),
    }
    for rung, path in zip(content['rungs'], models, strict=True):
        rung['model'] = str(path.absolute())
    (scratch / 'people.yaml').write_text(yaml.safe_dump(content), encoding='utf-8')
    return scratch / 'people.yaml'


def _live(
    built: Path, samples: Samples, parts: Sequence[str], count: int, scratch: Path, report: Report
) -> list[str]:
    os.environ.update(simulation_environment(os.environ), ROS_LOG_DIR=str(scratch))
    os.environ.setdefault('ROS_DOMAIN_ID', '73')
    import rclpy
    from parts.perception.live import (
        Scene,
        Showing,
        borrowed_bytes,
        recovery_s,
        show,
        show_throttled,
        walk_blind,
    )
    from parts.perception.rig import GREY, HEIGHT, WIDTH, Camera, Program, RunError, wait_for
    from rclpy.executors import SingleThreadedExecutor

    (ladder, models), figures = read_ladder(built), report.figures
    assert ladder.decoder is not None
    person, min_score = ladder.decoder.labels.index('person'), ladder.decoder.min_score
    scenes = [
        Scene(
            np.asarray(to_rgb(open_picture(one.data)).resize((WIDTH, HEIGHT))),
            rows[(rows[:, 5] == person) & (rows[:, 4] > 0), :4],
        )
        for one, rows in zip(samples.photographs[:count], samples.objects, strict=False)
    ]

    def start(camera: Camera, name: str, *words: str | Path) -> Program:
        program = ends.enter_context(Program(scratch / f'{name}.log', *words))
        wait_for(lambda: camera.is_watched, f'the subscription of {name}')
        program.share_priority()
        camera.shown = -1, GREY
        wait_for(lambda: len(camera.results) > 2, f'a result of {name}')
        camera.shown = None
        time.sleep(3 * (camera.results[-1].heard_at - camera.results[-1].taken_at))
        return program

    def compare() -> None:
        deadline_s = ladder.deadline_s
        sides = {'': (camera, inference, Showing()), 'plain_': (other, plain, Showing())}
        for turn in range(2):  # The sides take turns, so that a change in load affects both.
            for view, program, calm in list(sides.values())[:: -1 if turn % 2 else 1]:
                show(view, program, scenes[turn::2], deadline_s, calm)
        figures['people'] = sum(len(one.people) for one in scenes)
        for side, (view, program, calm) in reversed(sides.items()):
            slow = show_throttled(view, program, scenes, deadline_s)
            if not calm.found:
                raise RunError(f'{side or "muster_"}node found nobody in time on a calm computer')
            figures[f'{side}found_calm'], figures[f'{side}found_throttled'] = (
                calm.found,
                slow.found,
            )
            figures[f'{side}found_throttled_vs_calm'] = slow.found / calm.found
            figures[f'{side}throttled_cpu_share'] = slow.cpu_s / slow.seconds
            figures[f'{side}throttled_results'] = slow.results
            figures[f'{side}calm_age_s'] = statistics.median(calm.ages)
            figures[f'{side}throttled_age_s'] = statistics.median(slow.ages or [0.0])
        figures['recovery_s'] = recovery_s(camera, scenes, ladder)
        report.more['rungs'] = {'calm': calm.rungs, 'throttled': slow.rungs}
        if figures['plain_throttled_age_s'] < 2 * figures['plain_calm_age_s']:
            raise RunError('the throttle did not halve the speed of the plain node')
        if {*calm.rungs} != {ladder.rungs[0].name}:
            report.notes.append(
                'The ladder stepped down without a throttle: the computer is busy.'
            )

    def compare_cpu() -> None:
        """Both sides see the same pictures at the same time, so other load affects both alike."""
        content = yaml.safe_load(file.read_text(encoding='utf-8'))
        period_s = PATIENT_LATENCIES * latency_s
        content |= {'rungs': content['rungs'][:1], 'period_s': period_s, 'deadline_s': period_s}
        (alone := scratch / 'alone.yaml').write_text(yaml.safe_dump(content), encoding='utf-8')
        own = Camera(node, 'r0')
        words = '-m', 'muster.ros.inference_process', '--robot', 'r0', '--ladder', alone
        sides = (own, start(own, 'alone', *words), Showing()), (other, plain, Showing())
        with ThreadPoolExecutor() as threads:
            list(threads.map(lambda x: show(x[0], x[1], scenes[:10], period_s, x[2]), sides))
        ours, theirs = (one.cpu_s / max(one.results, 1) for _, _, one in sides)
        figures.update(cpu_per_picture_s=ours, plain_cpu_per_picture_s=theirs)
        figures['cpu_vs_plain'] = ours / theirs

    context = rclpy.Context()
    rclpy.init(context=context)
    node, executor = (
        rclpy.create_node('perception', context=context),
        SingleThreadedExecutor(context=context),
    )
    executor.add_node(node)
    camera, other = Camera(node, 'r1'), Camera(node, 'plain')
    threading.Thread(target=executor.spin, daemon=True).start()
    with ExitStack() as ends:
        ends.callback(executor.shutdown)
        try:
            peer = Path(__file__).parent / 'peers' / 'plain_detector.py'
            plain = start(other, 'plain', peer, models[0], str(person), str(min_score))
            latency_s = statistics.median(other.latency_s(one.pixels) for one in scenes[:7])
            file = _timed_ladder(built, latency_s, scratch, report)
            ladder = read_ladder(file)[0]
            if 'cpu' in parts:
                compare_cpu()
            if {*parts} <= {'cpu', 'gates'}:
                return []
            words = '--robot', 'r1', '--ladder', file, '--share-with', 'r2'
            inference = start(camera, 'inference', '-m', 'muster.ros.inference_process', *words)
            if 'serving' in parts:
                compare()
            if 'bytes' in parts:
                sent, jpeg = borrowed_bytes(node, camera, inference, ladder, scenes[:BORROWED])
                figures['bytes_vs_jpeg'], figures['borrowed_call_bytes'] = (
                    sent / jpeg,
                    sent / BORROWED,
                )
            if 'blind' in parts:
                walked = walk_blind(node, camera, inference, ladder, file)
                figures['blind_metres'] = max(0.0, *(far - may for far, may in walked.values()))
                for fault, (far, may) in walked.items():
                    figures[f'without_{fault}_walked_m'], figures[f'without_{fault}_braking_m'] = (
                        far,
                        may,
                    )
        except RunError as error:
            return [str(error)]
        finally:
            report.more['logs'] = {
                x.stem: x.read_text().splitlines()[-12:]
                for x in map(scratch.joinpath, ('plain.log', 'inference.log', 'robot.log'))
                if x.exists()
            }
    return []


if __name__ == '__main__':
    sys.exit(main())
