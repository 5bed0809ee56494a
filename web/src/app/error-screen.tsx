// Replaces the page after an error in it. Without this, the user would see an empty page.

import { Component, type ComponentChildren } from "preact";

import { words } from "../core/i18n/language.ts";

interface Props {
  children: ComponentChildren;
}

export class ErrorScreen extends Component<Props, { has_failed: boolean }> {
  override componentDidCatch(error: unknown): void {
    console.error(error);
    this.setState({ has_failed: true });
  }

  override render({ children }: Props) {
    if (this.state.has_failed !== true) return children;
    return (
      <main class="splash">
        <p role="alert">{words.value.recovery.broken}</p>
        <button
          type="button"
          class="button button-primary"
          data-testid="reload"
          onClick={() => location.reload()}
        >
          {words.value.banner.reload}
        </button>
      </main>
    );
  }
}
