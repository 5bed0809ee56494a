// Operates the table of people in Administration.

import { expect } from "../../support/expect.mjs";

/** @typedef {import("./page.mjs").Person} Person */

/** @type {(admin: Person, name: string) => import("@playwright/test").Locator} */
export const personRow = (admin, name) => admin.id("accounts").locator(`[data-person="${name}"]`);

/** Also opens Administration if it is closed. @type {(admin: Person) => Promise<void>} */
export async function openPeople(admin) {
  await admin.id("open-people").click();
  await admin.id("accounts").waitFor();
}

/**
 * Chooses an action from a person's menu. The caller confirms it.
 * @type {(admin: Person, name: string, action: "rooms" | "rename" | "end-date" | "sign-in" | "remove-picture" | "deactivate" | "reactivate" | "erase") => Promise<void>}
 */
export async function managePerson(admin, name, action) {
  await openPeople(admin);
  await personRow(admin, name).getByTestId("row-menu").click();
  await personRow(admin, name).getByTestId(`account-${action}`).click();
}

/** @type {(admin: Person, name: string, role: string) => Promise<void>} */
export async function setRole(admin, name, role) {
  await openPeople(admin);
  const field = personRow(admin, name).getByTestId("account-role");
  await field.selectOption(role);
  if (role === "guest") await admin.id("confirm").click();
  await expect(field).toHaveValue(role);
}
