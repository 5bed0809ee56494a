// Tells a user who cannot sign in how to get a new password.

import { settingsWords } from "../../i18n/settings/words.ts";
import { team } from "../../store/session.ts";
import "../styles/on-demand/forgot-password.css";

export function ForgotPassword() {
  const text = settingsWords.value.signIn;
  return (
    <details class="forgot-password" data-testid="forgot-password">
      <summary>{text.forgot}</summary>
      <p>{text.askAdmin(team.value)}</p>
      <p>{text.onlyOwner}</p>
      <code>chatterbox reset-password NAME --data FOLDER</code>
    </details>
  );
}
