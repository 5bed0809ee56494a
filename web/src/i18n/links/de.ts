// German texts of the cards of links.

import type { en } from "./en.ts";

export const de: typeof en = {
  direct: "Direktnachricht",
  reply: (place) => `${place} · Antwort im Thread`,
  remove: (host) => `Vorschau von ${host} entfernen`,
  setting: {
    label: "Vorschau für Links zu anderen Websites anzeigen",
    reveals:
      "Der Server des Chats ruft jeden Link einmal beim Senden ab. Die Website sieht dabei den ganzen Link und die IP-Adresse des Servers, auch wenn der Raum privat ist. Die Browser der Lesenden rufen sie nie auf.",
    always:
      "Links zu Nachrichten dieses Chats haben immer eine Vorschau, für alle, die die Nachricht lesen dürfen.",
    enabled: "Neue Nachrichten erhalten eine Linkvorschau.",
    disabled: "Neue Nachrichten erhalten keine Linkvorschau.",
    offHint: "Du kannst sie unter „Linkvorschau“ einschalten.",
  },
};
