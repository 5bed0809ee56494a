// The menu of a message. Opened by a tap or a long press, by its toolbar, by Enter on the focused
// message, and by a button for screen readers.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import { words } from "../../../i18n/language.ts";
import { plainText } from "../../../markdown/plain-text.ts";
import { menu } from "../../../store/view-state.ts";
import { SmileIcon } from "../../elements/icons.tsx";
import { useWorkspace } from "../../use-workspace.ts";
import { hasReacted, type MessageProps, react } from "../message-requests.ts";
import { actionsOf } from "./actions.tsx";
import { EmojiPicker } from "./emoji-picker.tsx";
import { Sheet } from "./sheet.tsx";

const QUICK = ["👍", "❤️", "😂", "🎉", "✅"];

export function MessageMenu(props: MessageProps) {
  const workspace = useWorkspace();
  const { event, current } = props;
  const text = words.value.actions;
  const is_picking = useSignal(menu.value?.is_picking === true);
  const list = useRef<HTMLUListElement>(null);
  const close = () => {
    menu.value = undefined;
  };
  // Also closes when the user leaves the room, so that it is not open on returning.
  useEffect(() => close, []);

  /** Runs the action after the dialog has returned the focus, which the action may move. */
  const choose = (run: () => void) => {
    close();
    setTimeout(run);
  };
  const pick = (emoji: string) => choose(() => void react(workspace, props, emoji));

  const step = (key: KeyboardEvent) => {
    if (key.key !== "ArrowDown" && key.key !== "ArrowUp") return;
    key.preventDefault();
    const buttons = [...(list.current?.querySelectorAll("button") ?? [])];
    const here = buttons.indexOf(document.activeElement as HTMLButtonElement);
    const next = here + (key.key === "ArrowDown" ? 1 : -1);
    buttons[(next + buttons.length) % buttons.length]?.focus();
  };

  return (
    <Sheet
      label={text.label}
      // The room and a thread may both show the message; only one of them its toolbar.
      beside={[".message-actions", ".message-line"].map(
        (part) => `article[data-seq="${event.seq}"] ${part}`,
      )}
      close={close}
    >
      <div class="message-menu" data-testid="message-menu">
        {is_picking.value ? (
          <EmojiPicker pick={pick} cancel={close} />
        ) : (
          <>
            <p class="message-menu-of" dir="auto">
              <b>{workspace.authorOf(event).name}</b>{" "}
              {current.deleted ? text.deleted : plainText(current.body)}
            </p>
            {!current.deleted && (
              <div class="message-menu-emoji" role="group" aria-label={text.react}>
                {QUICK.map((emoji) => (
                  <button
                    key={emoji}
                    type="button"
                    data-emoji={emoji}
                    aria-pressed={hasReacted(workspace, props, emoji)}
                    onClick={() => pick(emoji)}
                  >
                    {emoji}
                  </button>
                ))}
                <button
                  type="button"
                  data-testid="menu-react"
                  aria-label={text.react}
                  onClick={() => {
                    is_picking.value = true;
                  }}
                >
                  <SmileIcon />
                </button>
              </div>
            )}
            <ul ref={list} onKeyDown={step}>
              {actionsOf(workspace, props).map(({ name, label, icon, run }, index) => (
                <li key={name}>
                  <button
                    type="button"
                    data-testid={`menu-${name}`}
                    data-autofocus={index === 0 ? true : undefined}
                    onClick={() => choose(run)}
                  >
                    {icon}
                    {label}
                  </button>
                </li>
              ))}
            </ul>
          </>
        )}
      </div>
    </Sheet>
  );
}
