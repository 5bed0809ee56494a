// The part of Playwright's keyboard that the tests of all three engines share, over WebDriver.

import { Key } from "selenium-webdriver";

const KEYS = {
  Control: Key.CONTROL,
  Shift: Key.SHIFT,
  Enter: Key.RETURN,
  Backspace: Key.BACK_SPACE,
  Escape: Key.ESCAPE,
  Home: Key.HOME,
  ArrowUp: Key.ARROW_UP,
  ArrowLeft: Key.ARROW_LEFT,
};

export function keyboardOf(driver) {
  return {
    type: (text) => driver.actions().sendKeys(text).perform(),
    /** `keys`: such as "Control+Shift+V". */
    press(keys) {
      const codes = keys.split("+").map((name) => KEYS[name] ?? name);
      const actions = driver.actions();
      for (const code of codes) actions.keyDown(code);
      for (const code of codes.reverse()) actions.keyUp(code);
      return actions.perform();
    },
  };
}
