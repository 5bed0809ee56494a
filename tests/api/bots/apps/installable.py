"""An app on Bolt for Python that has no token, and gets one by OAuth."""

import os
import re
from wsgiref.simple_server import make_server

from slack_bolt import App
from slack_bolt.adapter.wsgi import SlackRequestHandler
from slack_bolt.oauth.oauth_settings import OAuthSettings
from slack_sdk.oauth.installation_store import FileInstallationStore
from slack_sdk.oauth.state_store import FileOAuthStateStore

data = os.environ["DATA_DIRECTORY"]
app = App(
    oauth_settings=OAuthSettings(
        scopes=["app_mentions:read", "chat:write", "commands", "users:read"],
        authorization_url=os.environ["AUTHORIZATION_URL"],
        installation_store=FileInstallationStore(base_dir=data),
        state_store=FileOAuthStateStore(expiration_seconds=600, base_dir=data),
    )
)


@app.event("app_mention")
def greet(event, say):
    say(f"Ahoy {event['text'].split()[-1]}")


@app.event("message")
@app.event("member_joined_channel")
def ignore():
    pass


@app.command(re.compile(".*"))
def berth(ack, command, say):
    ack()
    say(f"Berth {command['text']}")


make_server("127.0.0.1", int(os.environ["PORT"]), SlackRequestHandler(app)).serve_forever()
