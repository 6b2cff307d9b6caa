# A TaskRequest with an operator's signature, for teams whose file names `operators`. Publish on
# /team/signed_requests, signed anew each time, until a TaskResponse comes. The request id begins with the
# operator's name and a slash.

uint8[] request               # a TaskRequest, serialized as CDR
string team                   # name of the team that it is for
int64 signed_at_ms            # [ms] team time, from the stamp of /team/status
uint8[] signature             # Ed25519 of four parts joined by newlines: the text muster request 1, team, signed_at_ms, request
