# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A receiver of webhooks on loopback, which checks signatures as Standard Webhooks describes."""

import base64
import hashlib
import hmac
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Receiver:
    """`status` is called with each event's payload, and returns the status of the answer."""

    def __init__(self):
        self.secret = ''
        self.status = lambda payload: 204
        self.headers = {}
        self.ignored_codes = set()
        """Of alerts that are taken, but are no attempts."""
        self.attempts = []
        """The id, the payload and the status of each request."""
        receiver = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers['Content-Length']))
                payload = json.loads(body)
                status = receiver.status(payload) if receiver.verify(self.headers, body) else 401
                if payload['data'].get('data', {}).get('code') in receiver.ignored_codes:
                    status = 204
                else:
                    receiver.attempts.append((self.headers['webhook-id'], payload, status))
                self.send_response(status)
                self.send_header('Location', f'{receiver.url}/elsewhere')
                for name, value in receiver.headers.items():
                    self.send_header(name, value)
                self.end_headers()

            def log_message(self, *_):
                pass

        self._server = ThreadingHTTPServer(('127.0.0.1', 0), Handler)
        self._server.handle_error = lambda *_: None  # senders are killed in mid-request
        self.url = f'http://127.0.0.1:{self._server.server_port}/hook'
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()

    def verify(self, headers, body):
        key = base64.b64decode(self.secret.removeprefix('whsec_'))
        content = f'{headers["webhook-id"]}.{headers["webhook-timestamp"]}.'.encode() + body
        expected = base64.b64encode(hmac.new(key, content, hashlib.sha256).digest()).decode()
        return f'v1,{expected}' in headers['webhook-signature'].split()

    @property
    def taken(self):
        """The events that were answered with success, once each, in the order of arrival."""
        found = {key: one['data'] for key, one, status in list(self.attempts) if status == 204}
        return list(found.values())

    def close(self):
        self._server.shutdown()
        self._server.server_close()
