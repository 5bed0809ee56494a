// German texts of the cards of links.

import type { en } from "./en.ts";

export const de: typeof en = {
  direct: "Direktnachricht",
  reply: (place) => `${place} · Antwort im Thread`,
  remove: (host) => `Vorschau von ${host} entfernen`,
  setting: {
    label: "Vorschau für Links zu anderen Websites anzeigen",
    reveals:
      "Der Server ruft jeden Link einmal beim Senden ab. Die Website sieht dabei die vollständige URL und die IP-Adresse des Servers, auch wenn der Raum privat ist. Die Browser der Lesenden rufen die Website für die Vorschau nicht auf.",
    always:
      "Links zu Nachrichten auf diesem Server zeigen immer eine Vorschau, sofern man die Nachricht lesen darf.",
    enabled: "Neue Nachrichten erhalten eine Linkvorschau.",
    disabled: "Neue Nachrichten erhalten keine Linkvorschau.",
    offHint: "Du kannst sie unter „Linkvorschau“ einschalten.",
  },
};
