// The dialog with the team's custom emoji: members add them, and delete their own; admins delete any.

import { useSignal } from "@preact/signals";
import { useEffect, useMemo, useRef } from "preact/hooks";

import { customEmoji } from "../../core/store/custom-emoji.ts";
import {
  EMOJI_COUNT_MAX,
  EMOJI_KIB_MAX,
  EMOJI_NAME_MAX,
  EMOJI_PER_PERSON_MAX,
  EMOJI_SIDE_PX_MAX,
  EMOJI_TYPES,
  emojiName,
  nameFromFile,
} from "./new-emoji.ts";
import type { EmojiEntry } from "../../generated/api.ts";
import { addEmoji, deleteEmoji } from "../../core/http/images.ts";
import { emojiWords } from "./texts/words.ts";
import { fitImage } from "./fit-image.ts";
import { loadEmoji } from "./follow-emoji.ts";
import { newCid } from "../../core/store/session.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { FindField, HiddenCount, useFind } from "../../ui/find.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, Field } from "../../ui/field.tsx";
import { pictureAddress } from "../../ui/images.tsx";
import { tell } from "../../ui/toast.tsx";
import { attempt } from "../../ui/attempt.ts";
import { ChooseFile } from "../../ui/choose-file.tsx";
import "../../ui/styles/images.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function CustomEmoji({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = emojiWords.value.custom;
  const list = useRef<HTMLDivElement>(null);
  const all = [...customEmoji.value.values()];
  // The colons let a name be found as it is written in a message.
  const { typed, shown, hidden_count, showMore } = useFind(all, ({ name }) => `${name} :${name}:`);
  const remove = async (name: string) => {
    if (!(await attempt(deleteEmoji(name)))) return;
    tell(text.deleted(name));
    // The button that has the focus disappears.
    list.current?.focus();
    void loadEmoji(workspace).catch(() => {});
  };
  return (
    <Dialog title={text.title} close={close}>
      {workspace.me.value.role === "guest" ? <p class="hint">{text.notForGuests}</p> : <NewEmoji />}
      <div ref={list} class="emoji-list" tabIndex={-1}>
        <h3>{text.count(all.length)}</h3>
        {all.length > 0 && (
          <FindField typed={typed} label={text.find} testid="find-custom-emoji" keeps_focus />
        )}
        <ul>
          {shown.map((emoji) => (
            <Row key={emoji.name} emoji={emoji} remove={() => void remove(emoji.name)} />
          ))}
        </ul>
        {all.length > 0 && shown.length === 0 && <p class="browse-empty">{emojiWords.value.found(0)}</p>}
        <HiddenCount count={hidden_count} showMore={showMore} />
      </div>
    </Dialog>
  );
}

function Row({ emoji: { name, picture, created_by }, remove }: { emoji: EmojiEntry; remove(): void }) {
  const workspace = useWorkspace();
  const text = emojiWords.value.custom;
  const creator = created_by === undefined ? "" : (workspace.userCache.get(created_by)?.name ?? "");
  return (
    <li data-testid="custom-emoji" data-name={name}>
      <img loading="lazy" src={pictureAddress(picture)} alt="" />
      <div>
        <b>:{name}:</b>
        {creator !== "" && <p class="hint">{text.addedBy(creator)}</p>}
      </div>
      {(workspace.may_administer || created_by === workspace.user.id) && (
        <ConfirmButton
          action={text.delete}
          testid="emoji-delete"
          label={text.deleteOne(name)}
          title={`${text.deleteOne(name)}?`}
          warning={text.deleteWarning}
          run={remove}
        />
      )}
    </li>
  );
}

function NewEmoji() {
  const workspace = useWorkspace();
  const text = emojiWords.value.custom;
  const field = useRef<HTMLInputElement>(null);
  const file = useSignal<File | undefined>(undefined);
  const limits = text.limits({ kib: EMOJI_KIB_MAX, side: EMOJI_SIDE_PX_MAX });
  const { busy, failure, send, refuse } = useRequest({
    name_taken: text.taken,
    bad_request: `${text.unreadable} ${limits}`,
    too_large: `${text.tooLargeOrNoSpace} ${limits}`,
  });
  const picture = file.value;
  const preview = useMemo(() => picture && URL.createObjectURL(picture), [picture]);
  useEffect(() => () => URL.revokeObjectURL(preview ?? ""), [preview]);

  const choose = async (chosen: File) => {
    const fitted = EMOJI_TYPES.includes(chosen.type) && (await fitImage(chosen).catch(() => undefined));
    if (!fitted) return refuse(`${text.unreadable} ${limits}`);
    if (fitted !== chosen) tell(chosen.type === "image/jpeg" ? text.scaled : text.scaledStill);
    const input = field.current;
    // A name that the user has typed stays.
    if (input?.value === "" || input?.value === nameFromFile(picture?.name ?? ""))
      input.value = nameFromFile(chosen.name);
    input?.focus();
    file.value = fitted;
    failure.value = undefined;
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const name = emojiName(entered(event, "name"));
    if (picture === undefined) return refuse(text.noPicture);
    if (name === undefined) return refuse(text.badName(EMOJI_NAME_MAX));
    if (customEmoji.value.size >= EMOJI_COUNT_MAX) return refuse(text.full(EMOJI_COUNT_MAX));
    const own = [...customEmoji.value.values()].filter(({ created_by }) => created_by === workspace.user.id);
    if (own.length >= EMOJI_PER_PERSON_MAX && !workspace.may_administer)
      return refuse(text.ownFull(EMOJI_PER_PERSON_MAX));
    void send(
      () => addEmoji(newCid(), name, picture),
      () => {
        form.reset();
        file.value = undefined;
        tell(text.added(name));
        void loadEmoji(workspace).catch(() => {});
      },
    );
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <div class="emoji-new">
        <span>{preview !== undefined && <img src={preview} alt={picture?.name ?? ""} />}</span>
        <ChooseFile testid="emoji-choose" accept={EMOJI_TYPES.join()} chosen={choose}>
          {text.choose}
        </ChooseFile>
      </div>
      <Field
        label={text.name}
        testid="emoji-name"
        name="name"
        field={field}
        data-autofocus
        placeholder="ship_it"
        autocapitalize="none"
        spellcheck={false}
        hint={limits}
        failure={failure.value}
      >
        <SubmitButton class="button-primary" testid="emoji-add" isBusy={busy.value}>
          {text.add}
        </SubmitButton>
      </Field>
    </form>
  );
}
