# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps Schemathesis within the documented limit on URLs, beyond which the API sees no request."""

from urllib.parse import urlencode

import schemathesis

MOST_BYTES = 8000


@schemathesis.hook
def filter_case(context, case):
    parameters = {**(case.path_parameters or {}), **(case.query or {})}
    return len(urlencode(parameters, doseq=True, errors='surrogatepass')) < MOST_BYTES
