// Saves the device's time zone in the profile of a new account. Only then, because later an empty zone
// means that the user hides their local time.

import { changeMe } from "../../core/http/accounts.ts";
import { newCid, session } from "../../core/store/session.ts";
import { deviceZoneName } from "./zone-names.ts";

/** Set at sign-up, or when an imported account is claimed. The profile cannot be changed until a required second factor is set up. */
export const ZONE_DUE_KEY = "time-zone";

export function saveFirstZone(): void {
  session.subscribe((current) => {
    if (current.kind !== "signed-in") return;
    const { workspace } = current;
    if (workspace.storage.read(ZONE_DUE_KEY) === undefined) return;
    workspace.storage.write(ZONE_DUE_KEY, undefined);
    changeMe({ cid: newCid(), time_zone: deviceZoneName() })
      .then(() => workspace.loadProfile())
      .catch(() => {
        // The user can still set it in the profile.
      });
  });
}
