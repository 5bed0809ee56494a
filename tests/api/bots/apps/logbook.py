"""Prints each message that it handles. logbook.mjs does the same."""

import json
import os
from concurrent.futures import ThreadPoolExecutor

from slack_bolt import App
from slack_bolt.adapter.socket_mode import SocketModeHandler

# With several threads, a listener could overtake the one that was started before it.
app = App(token=os.environ["SLACK_BOT_TOKEN"], listener_executor=ThreadPoolExecutor(1))


@app.message()
def note(body, message):
    print(json.dumps({"id": body["event_id"], "text": message["text"]}))


if "SLACK_SIGNING_SECRET" in os.environ:
    app.start(int(os.environ["PORT"]), http_server_logger_enabled=False)
else:
    # The handler has threads too, and the server sends the next event if an acknowledgement is late.
    SocketModeHandler(app, os.environ["SLACK_APP_TOKEN"], concurrency=1).start()
