# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives a camera's newest picture to a ladder, or to a teammate with a better rung.

A call is abandoned at its deadline, which leaves the processor to the next rung. A rung with
`every: 2` takes half as many pictures, and has twice the time for each.

A robot serves the picture itself if the teammate refuses it at once, as it does while its second
copy of the model loads.

A result waits for tf to reach the time of its picture, but no longer than a second.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from functools import partial
from pathlib import Path

from muster_msgs.srv import InferTensors
from rclpy.node import Node

from muster.core.types import ConfigurationError, RobotId
from muster.models.selection.delivery import Delivered, Limit, camera_limit
from muster.models.selection.signature import InputError, input_flaw_in
from muster.models.selection.verdict import Values, is_sound
from muster.models.serving.ladder_file import RungEntry
from muster.models.serving.worker_pool import Result
from muster.models.vision.picture_age import UNKNOWN_DELAY_FACTOR
from muster.models.vision.pictures import compressed, from_depth
from muster.ros.base.stamps import node_time
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import WakeTimer
from muster.ros.inference.camera_geometry import CameraGeometry
from muster.ros.inference.camera_input import CameraInput, Frame
from muster.ros.inference.camera_output import CameraOutput
from muster.ros.inference.model_desk import ModelDesk
from muster.ros.inference.model_exchange import ModelExchange
from muster.ros.inference.tensors import from_named, to_named
from muster.ros.skills.transform_tree import LATE_S, PendingTransformError

RETRY_S = 0.02
"""[s] between two looks for a transform that is under way."""


class CameraFeed:
    """For the thread that spins the node. One picture is under way at a time, so none queues.

    Parameters
    ----------
    teammates : that may be asked, if the robot shares its models.
    on_news : called after each picture, and when the age of the last one changes the limit.
    """

    def __init__(
        self,
        node: Node,
        desk: ModelDesk,
        teammates: ModelExchange | None,
        on_news: Callable[[], None],
    ) -> None:
        file = desk.respondent.file
        assert file.camera is not None
        is_simulated = node.get_parameter('use_sim_time').value
        self.time = partial(node_time, node) if is_simulated else steady_now
        self.last: Delivered | None = None
        self._desk, self._teammates, self._on_news = desk, teammates, on_news
        self._camera, self._max_age_s = file.camera, file.max_age_s
        """A roll-out changes neither, since the skills node knows only the robot's own file."""
        self._output = CameraOutput(node, file.ladder, file.camera, self.time)
        self._geometry = None
        if file.camera.needs_positions:
            self._geometry = CameraGeometry(node, file.ladder, file.camera, self.time)
        body_time = self._geometry.body_time if self._geometry else float
        self._input = CameraInput(
            node, file.camera, self.time, self._next, body_time, file.max_age_s
        )
        self._blindness, self._is_delay_unknown, self._delay_s = '', False, 0.0
        self._retry: Callable[[], None] = lambda: None
        self._waiting = WakeTimer(node, lambda: self._retry())
        self._topic_problem, self._frame_problem = self._input.connect(), ''
        self._is_busy = self._is_closed = False
        self._began_at, self._next_at, self._taken_at = -math.inf, -math.inf, self.time()
        self._due, self._ageing = WakeTimer(node, self._next), WakeTimer(node, on_news)

    @property
    def problem(self) -> str:
        """What a person has to mend; empty for nothing."""
        if problem := self._topic_problem or self._frame_problem or self._blindness:
            return problem
        topics, doubt_s = self._input.topics, self._input.age.doubt_s
        if self._delay_s - doubt_s > self._max_age_s and self.is_working:
            return (
                f'the pictures on {topics["picture"]} come {self._delay_s:.2g} s late, but '
                f"max_age_s is {self._max_age_s:g}; turn off the stream's buffering, or "
                "synchronise the driver's clock"
            )
        if self.time() - self._taken_at - doubt_s > self._max_age_s:
            wanted = ' with the same stamp on '.join(
                topics[x] for x in ('picture', 'depth') if x in topics
            )
            return f"no new picture comes on {wanted}; check the camera's driver and its clock"
        return ''

    @property
    def stamp_problem(self) -> str:
        """Why the age of a picture may be too low."""
        if problem := self._input.age.problem:
            return f'{self._input.topics["picture"]} {problem}'
        return self._geometry.stamp_problem if self._geometry else ''

    @property
    def warning(self) -> str:
        """What a person should check, although the camera is used."""
        return self._geometry.warning if self._geometry else ''

    @property
    def is_working(self) -> bool:
        """Pictures keep coming."""
        return steady_now() - self._began_at < self._max_age_s

    def limit(self) -> Limit:
        """Return the present limit, and have `on_news` called when that runs out."""
        safe_factor = self._desk.respondent.file.safe_speed_factor
        now = self.time() - self._input.age.doubt_s
        limit, holds_s = camera_limit(self.last, now, self._max_age_s, safe_factor)
        self._ageing.set(holds_s if math.isfinite(holds_s) else None)
        if self._blindness:
            return Limit(0.0, f'is blind: {self._blindness}')
        is_unknown = self._is_delay_unknown or self._input.age.doubt_s
        if is_unknown and limit.speed_factor > UNKNOWN_DELAY_FACTOR:
            return Limit(UNKNOWN_DELAY_FACTOR, 'has pictures of an unknown age')
        return limit

    def look_after(self) -> None:
        """Look for the topics. Call it once a second."""
        self._topic_problem = self._input.connect()

    def close(self) -> None:
        self._is_closed = True
        for one in (self._due, self._ageing, self._waiting):
            one.destroy()
        self._input.close()
        self._output.close()
        if self._geometry is not None:
            self._geometry.close()

    def _next(self) -> None:
        now = steady_now()
        if self._is_busy or self._is_closed:
            return
        self._due.set(self._next_at - now if now < self._next_at else None)
        if now < self._next_at:
            return
        respondent = self._desk.respondent
        try:
            if (frame := self._input.take()) is None:
                return
            self._is_busy, self._began_at, self._taken_at = True, now, frame.taken_at
            self._delay_s = self.time() - frame.taken_at
            inputs: tuple[Values, ...] = (frame.picture,)
            if frame.depth is not None and len(respondent.signature.inputs) > 1:
                inputs += (from_depth(frame.depth),)
            inputs = respondent.read(*inputs)
            teammates, own, within_s = self._teammates, self._desk.rank, respondent.deadline_s
            if teammates is not None and teammates.can_borrow(within_s, own):
                sent = [to_named('', compressed(x, bool(n))) for n, x in enumerate(inputs)]
                request = InferTensors.Request(ladder=respondent.file.ladder, inputs=sent)
                teammates.ask(request, within_s, partial(self._on_borrowed, frame, inputs), own)
            else:
                self._serve(frame, inputs)
        except (ConfigurationError, InputError) as error:
            self._began_at = now
            self._finish(self._unusable(error))

    def _serve(self, frame: Frame, inputs: tuple[Values, ...]) -> None:
        self._desk.submit(inputs, self._desk.respondent.deadline_s, partial(self._on_own, frame))

    def _on_own(self, frame: Frame, result: Result) -> None:
        answer = result.answer
        if answer is not None and answer.values:
            self._deliver(frame, answer.values[0], answer.rung, '', answer.speed_factor)
        elif flaw := input_flaw_in(result.reason):
            self._finish(self._unusable(flaw))
        else:
            self._finish('')

    def _on_borrowed(
        self,
        frame: Frame,
        inputs: tuple[Values, ...],
        robot: RobotId,
        response: InferTensors.Response,
    ) -> None:
        if self._is_closed:
            return
        rows = self._rows_of(response)
        if rows is not None and self._desk.rank_of(response.rung) <= self._desk.rank:
            self._deliver(frame, rows, response.rung, robot, response.speed_factor)
        elif steady_now() - self._began_at < self._desk.respondent.deadline_s / 2:
            self._serve(frame, inputs)
        else:
            self._finish('')

    def _rows_of(self, response: InferTensors.Response) -> Values | None:
        """A teammate's detections, if they are such as this robot's decoder gives."""
        decoder = self._desk.respondent.file.decoder
        try:
            (rows,) = map(from_named, response.outputs)
        except ValueError:
            return None
        if decoder is None or rows.shape[1:] != (6,) or not is_sound((rows,)):
            return None
        return rows if {*rows[:, 5]} <= {*range(len(decoder.labels))} else None

    def _deliver(self, frame: Frame, rows: Values, rung: str, robot: str, factor: float) -> None:
        if self._is_closed:
            return
        file = self._desk.respondent.file
        entry = next((one for one in file.rungs if one.name == rung), None)
        factor = min(factor, file.speed_factor_of(entry) if entry else file.safe_speed_factor)
        self._output.publish_boxes(frame, rows, file)
        delivered = Delivered(rung, robot, factor, frame.taken_at)
        self._place(frame, rows, entry, delivered, self.time() + LATE_S)

    def _place(
        self, frame: Frame, rows: Values, rung: RungEntry | None, result: Delivered, until: float
    ) -> None:
        """Publish the positions of a result. It waits for tf `until` that time."""
        self._waiting.set(None)
        file, problem = self._desk.respondent.file, ''
        pipeline = rung and file.pipeline_of(rung, Path())
        try:
            # An empty list from a blind rung would say that nobody is there.
            if self._geometry and rung and pipeline and file.decoder and not file.is_blind(rung):
                labels = file.decoder.labels
                reading, things = self._geometry.read(frame, rows, labels, pipeline.preprocess)
                self._output.publish_positions(frame, reading, things)
                if self._camera.neighbours:
                    self._blindness = reading.blindness
                    self._is_delay_unknown = frame.is_delay_unknown
            self.last = result
        except PendingTransformError as error:
            if self.time() < until:
                self._retry = partial(self._place, frame, rows, rung, result, until)
                self._waiting.set(RETRY_S)
                return
            problem = str(error)
        except (ConfigurationError, InputError) as error:
            problem = self._unusable(error)
        self._finish(problem, rung.every if rung else 1)

    def _unusable(self, why: object) -> str:
        topic = self._input.topics['picture']
        return str(why) if isinstance(why, ConfigurationError) else f'{topic}: {why}'

    def _finish(self, problem: str, every: int = 1) -> None:
        self._is_busy, self._frame_problem = False, problem
        self._next_at = self._began_at + every * self._desk.respondent.file.period_s
        if not self._is_closed:
            self._on_news()
            self._due.set(self._next_at - steady_now())
