# Robot-to-robot traffic. Directed ones go to /<robot>/inbox, squad-wide ones to /squads/<squad>/all.
# A receiver drops, counts and reports once per peer whatever it cannot decode.

uint16 VERSION=1              # the oldest protocol version that robots accept

uint16 version                # protocol version: 1, or 2 once the team has enabled ledger features
string team                   # team name; an envelope of another team is dropped
string sender                 # robot name
string recipient              # robot name; empty means every member of the squad
string kind                   # readable message kind, e.g. "raft.append"; several joined by "+"
uint64 incarnation            # boots of the sender so far; only grows
uint64 sequence               # envelopes sent in this incarnation so far; only grows
uint8[] payload               # msgpack, see docs/reference/topics.md
uint8[] tag                   # authentication tag; empty means not signed
