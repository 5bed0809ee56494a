// The switch for previews of links to other sites.

import { arePreviewsEnabled, enablePreviews } from "../../core/http/images.ts";
import { linkWords } from "./texts/words.ts";
import { newCid } from "../../core/store/session.ts";
import { tell } from "../../ui/toast.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";

export function LinkPreviews() {
  const text = linkWords.value.setting;
  const { found: isEnabled, failure: notLoaded } = useLoaded(arePreviewsEnabled);
  const { busy, failure, send } = useRequest();
  if (isEnabled.value === undefined) return <Failure of={notLoaded} />;
  const change = (enabled: boolean) =>
    send(
      () => enablePreviews({ cid: newCid(), enabled }),
      () => {
        isEnabled.value = enabled;
        tell(enabled ? text.enabled : text.disabled);
      },
    );
  return (
    <div class="dialog-part">
      <label class="choice">
        <input
          type="checkbox"
          data-testid="link-previews"
          aria-describedby="link-previews-hint"
          aria-disabled={busy.value}
          checked={isEnabled.value}
          onClick={(event) => {
            // The box changes only when the setting has: the request can be refused.
            event.preventDefault();
            void change(!isEnabled.value);
          }}
        />
        {text.label}
      </label>
      <p id="link-previews-hint" class="hint">
        {text.reveals}
      </p>
      <p class="hint">{text.always}</p>
      <Failure of={failure} />
    </div>
  );
}
