# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The inference node, its cameras, and the exchange of inference requests between robots.

If the answer takes longer than the 97th percentile of recent latencies, the request is *hedged*:
it also goes to a second robot. At most 5 % of requests are hedged, with an initial allowance of
three. The first 100 requests are too few for that percentile, so they are hedged after three times
their median latency, limited to between 5 % and 50 % of `within_s`.

May import `faults`, `base`, and the tf lookups of `skills`.
"""
