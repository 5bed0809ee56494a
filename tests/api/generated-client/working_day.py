"""Two colleagues' working day through a generated client: working_day.py URL ANN_TOKEN BEN_TOKEN.

Prints the id of their room.
"""

import io
import sys
import uuid

from chatterbox import AuthenticatedClient, models
from chatterbox.api.files import get_file, upload_file
from chatterbox.api.rooms import (
    add_room_member,
    archive_room,
    create_poll,
    create_room,
    delete_message,
    edit_message,
    get_mentions,
    get_room_events,
    get_room_pins,
    get_unread,
    join_room,
    leave_room,
    mark_room_read,
    open_direct_room,
    pin_message,
    post_message,
    react_to_message,
    remove_room_member,
    rename_room,
    search,
    set_room_notifications,
    set_room_topic,
    vote_in_poll,
)
from chatterbox.api.workspace import get_people
from chatterbox.types import File

url, *tokens = sys.argv[1:]
ann, ben = (AuthenticatedClient(url, token, raise_on_unexpected_status=True) for token in tokens)


def call(operation, client, *path, **arguments):
    answer = operation.sync(*path, client=client, **arguments)
    assert not isinstance(answer, models.ErrorAnswer), (operation.__name__, answer)
    return answer


def change(operation, client, *path, model=models.OnlyCid, **fields):
    cid = str(uuid.uuid4())
    return call(operation, client, *path, body=model(cid=f"{cid[:14]}7{cid[15:]}", **fields))


def joined(client, room):
    return next(one for one in call(get_unread, client).rooms if one.id == room)


(ben_id,) = (person.id for person in call(get_people, ann, q="Ben").people)
room = change(create_room, ann, model=models.NewRoom, name="website").room
change(rename_room, ann, room, model=models.RenameRoom, name="relaunch")
change(set_room_topic, ann, room, model=models.SetTopic, topic="May")
change(join_room, ben, room)
change(leave_room, ben, room)
change(add_room_member, ann, room, model=models.AddMember, user=ben_id)
level = models.NotificationLevel.ALL
change(set_room_notifications, ben, room, model=models.SetRoomNotifications, level=level, favourite=True)

content = bytes(range(256))
file = call(upload_file, ann, "plan.bin", body=File(io.BytesIO(content))).file.id
plan = change(post_message, ann, room, model=models.NewMessage, body="The plna", files=[file]).seq
change(edit_message, ann, room, plan, model=models.EditMessage, body="The plan, @Ben")
assert len(call(get_mentions, ben).hits) == joined(ben, room).mentions == 1
assert call(get_file, ben, file).payload.read() == content

change(react_to_message, ben, room, plan, model=models.React, emoji="👍", on=True)
change(pin_message, ben, room, plan, model=models.PinMessage, on=True)
change(post_message, ben, room, model=models.NewMessage, body="Agreed", reply_to=plan)
typo = change(post_message, ben, room, model=models.NewMessage, body="Oops").seq
change(delete_message, ben, room, typo)
poll = change(create_poll, ann, room, model=models.NewPoll, question="When?", options=["May", "June"]).seq
assert change(vote_in_poll, ben, room, poll, model=models.PollVote, choices=[1]).counts == [0, 1]

history = call(get_room_events, ben, room)
assert [event.seq for event in history.events] == list(range(1, history.head + 1))
change(mark_room_read, ben, room, model=models.MarkRoomRead, seq=history.head)
seen = joined(ben, room)
assert (seen.name, seen.topic, seen.favourite, seen.read) == ("relaunch", "May", True, history.head)
(pinned,) = call(get_room_pins, ann, room).events
assert (pinned.seq, pinned.replies, pinned.reactions[0].emoji) == (plan, 1, "👍")
assert len(call(search, ben, q="agreed").hits) == 1

direct = change(open_direct_room, ann, model=models.OpenDirectRoom, people=[ben_id]).room
change(post_message, ann, direct, model=models.NewMessage, body="Thanks!")
assert joined(ben, direct).unread == 1
change(remove_room_member, ann, room, ben_id)
change(archive_room, ann, room, model=models.ArchiveRoom, archived=True)
assert joined(ann, room).archived
print(room)
