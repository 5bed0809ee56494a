// Keeps the page above the keyboard of a phone. Chrome and Firefox shrink the page automatically
// (`interactive-widget` in index.html). Safari lays the keyboard over it and moves the page up, so
// that the room's name disappears.

const HEIGHT = "--visible-height";

export function followKeyboard(): void {
  const visible = window.visualViewport;
  if (visible === null) return;
  const fit = () => {
    const { style } = document.documentElement;
    // A page that the user has enlarged shows only a part of itself, which is intended.
    const is_covered = visible.scale === 1 && innerHeight - visible.height > 1;
    if (!is_covered) {
      style.removeProperty(HEIGHT);
      return;
    }
    style.setProperty(HEIGHT, `${visible.height}px`);
    scrollTo(0, 0);
    // The history follows its end, and the composer fits its height, when the window is resized.
    dispatchEvent(new Event("resize"));
  };
  visible.addEventListener("resize", fit);
}
