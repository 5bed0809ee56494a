// An owner at the form of a provider or directory.

import { expect } from "../../support/expect.mjs";

/** For `checkScreen`. */
export const PHONE_AND_DESKTOP = { phone: [360, 740], desktop: [1280, 800] };

export class ProviderForm {
  /** @param {import("./page.mjs").Person} owner */
  constructor(owner) {
    this.owner = owner;
  }

  /** @param {string} name as in the API, such as `client_id` */
  field(name) {
    return this.owner.id(`provider-${name}`);
  }

  /** @param {Record<string, string>} values by the name of their field */
  async fill(values) {
    for (const [name, value] of Object.entries(values)) await this.field(name).fill(value);
  }

  /** The entry of a stored provider in the list. @param {string} name */
  row(name) {
    return this.owner.id("providers").locator(`li[data-provider="${name}"]`);
  }

  /** @param {"roles" | "groups"} list @param {string} group of the provider @param {string} target */
  async addMapping(list, group, target) {
    await this.field(list).getByTestId("mapping-add").click();
    await expect(this.field(list).getByRole("textbox").last()).toBeFocused();
    await this.owner.page.keyboard.type(group);
    await this.field(list).getByRole("combobox").last().selectOption({ label: target });
  }

  /** Runs the test, expects exactly this problem, and returns its row. @param {string} problem */
  async finds(problem) {
    await this.field("test").click();
    await expect(this.field("verdict")).toHaveText("The test found 1 problem.");
    const row = this.owner.page.locator('[data-testid="provider-check"][data-problem]');
    await expect(row).toHaveAttribute("data-problem", problem);
    return row;
  }

  async passes() {
    await this.field("test").click();
    await expect(this.field("verdict")).toHaveText("The test found no problems.");
  }

  async save() {
    await this.field("save").click();
    await expect(this.field("form")).toHaveCount(0);
  }
}
