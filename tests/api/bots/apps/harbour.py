"""An app as one writes it for Slack. harbour.mjs does the same."""

import os

from slack_bolt import App
from slack_bolt.adapter.socket_mode import SocketModeHandler

app = App(token=os.environ["SLACK_BOT_TOKEN"])


@app.event("app_mention")
def mentioned(event, client, say, say_stream, set_status):
    channel, ts, user = event["channel"], event["ts"], event["user"]
    wish = event["text"].split()[-1]
    if wish == "hello":
        say(f"Hello, *dear* <@{user}>", thread_ts=ts)
        client.reactions_add(channel=channel, timestamp=ts, name="eyes")
    elif wish == "chart":
        content = bytes(index % 251 for index in range(1_500_000))
        client.files_upload_v2(
            channel=channel, thread_ts=ts, file=content, filename="tides ä.bin", initial_comment="The tides"
        )
    elif wish == "whisper":
        client.chat_postEphemeral(channel=channel, user=user, text="Only for you")
    elif wish == "story":
        set_status("is thinking")
        stream = say_stream(buffer_size=1)
        for number in range(1, 41):
            stream.append(markdown_text=f"**{number}** ")
        stream.stop(markdown_text="The end.")
    elif wish == "briefly":
        stream = say_stream()
        stream.append(markdown_text="Yes.")
        stream.stop()
    elif wish == "count":
        pages = client.conversations_history(channel=channel, limit=2)
        say(f"{sum(len(page['messages']) for page in pages)} messages", thread_ts=ts)


@app.message("echo")
def echo(message, say):
    say(f"{message['text']}!")


@app.command("/berth")
def berth(ack, command, say):
    ack(f"Looking for berth {command['text']}")
    label = {"type": "plain_text", "text": "Book"}
    button = {"type": "button", "action_id": "book", "value": command["text"], "text": label}
    say("A berth is free", blocks=[{"type": "actions", "elements": [button]}])


@app.action("book")
def book(ack, action, body, respond):
    ack()
    respond(f"<@{body['user']['id']}> has berth {action['value']}", replace_original=True)


if "SLACK_SIGNING_SECRET" in os.environ:
    app.start(int(os.environ["PORT"]), http_server_logger_enabled=False)
else:
    SocketModeHandler(app, os.environ["SLACK_APP_TOKEN"]).start()
