# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whose envelopes count: keys, tags, and what was heard before.

Each envelope carries a keyed BLAKE2b tag over its contents, names and numbers. Two kinds of replay
remain possible.

- A freshly started robot may accept recorded envelopes until it hears a newer one from that
  sender. This amounts to a delay, which the invariants tolerate.
- A replayed join request can list a departed robot as a silent member. `muster leave` removes it.

May import `core.types` and `core.site`.
"""
