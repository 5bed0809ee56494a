"""Replies to every message through the legacy RTM API, and prints each frame that it receives."""

import os

from slack_sdk.rtm_v2 import RTMClient

rtm = RTMClient(token=os.environ["SLACK_BOT_TOKEN"], base_url=os.environ["SLACK_API_URL"])
rtm.on_message_listeners.append(print)


@rtm.on("message")
def echo(client, event):
    client.send({"id": 1, "type": "typing", "channel": event["channel"]})
    client.send({"id": 2, "type": "message", "channel": event["channel"], "text": f"Echo: {event['text']}"})


rtm.start()
