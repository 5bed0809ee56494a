// Profile pictures, custom emoji and previews of links over HTTP (docs/protocol.md, section 1.4).

import type {
  Cid,
  EmojiAnswer,
  EmojiEntry,
  EnableLinkPreviews,
  LinkPreview,
  LinkPreviewSettingsAnswer,
  LinkPreviewsAnswer,
  RemoveLinkPreview,
  RoomId,
  Seq,
  UserId,
} from "../../generated/api.ts";
import { get, request, withBody } from "./api.ts";

export async function setPicture(cid: Cid, picture: Blob): Promise<void> {
  await request(`api/v1/me/picture?cid=${cid}`, { method: "PUT", body: picture });
}

export async function removePicture(user: UserId): Promise<void> {
  await request(`api/v1/people/${user}/picture`, { method: "DELETE" });
}

export async function emoji(minSlot: number): Promise<EmojiEntry[]> {
  return (await get<EmojiAnswer>(`api/v1/emoji?min_slot=${minSlot}`)).emoji;
}

export async function addEmoji(cid: Cid, name: string, picture: Blob): Promise<void> {
  await request(`api/v1/emoji/${encodeURIComponent(name)}/picture?cid=${cid}`, {
    method: "PUT",
    body: picture,
  });
}

export async function deleteEmoji(name: string): Promise<void> {
  await request(`api/v1/emoji/${encodeURIComponent(name)}`, { method: "DELETE" });
}

export async function previews(room: RoomId, seq: Seq, minSlot: number): Promise<LinkPreview[]> {
  const path = `api/v1/rooms/${room}/messages/${seq}/previews?min_slot=${minSlot}`;
  return (await get<LinkPreviewsAnswer>(path)).previews;
}

export async function removePreview(room: RoomId, seq: Seq, body: RemoveLinkPreview): Promise<void> {
  await request(`api/v1/rooms/${room}/messages/${seq}/previews/remove`, withBody("POST", body));
}

export async function arePreviewsEnabled(): Promise<boolean> {
  return (await get<LinkPreviewSettingsAnswer>("api/v1/link-previews")).enabled;
}

export async function enablePreviews(body: EnableLinkPreviews): Promise<void> {
  await request("api/v1/link-previews", withBody("PUT", body));
}
