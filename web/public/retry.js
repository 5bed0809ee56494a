// Loads the page again if one of its files is missing. While gateways of two versions serve one
// address during an upgrade, a page of one version may ask the other one for its files. This file
// is apart from the page's own ones, and its name never changes, so each version has it.

const ATTEMPTS = "chatterbox.attempts";
const ATTEMPTS_MAX = 8;

addEventListener("load", () => {
  const page = document.getElementById("page");
  const styles = document.querySelector('link[rel="stylesheet"]');
  if (page.hasChildNodes() && styles?.sheet !== null) {
    sessionStorage.removeItem(ATTEMPTS);
    return;
  }
  const attempt = Number(sessionStorage.getItem(ATTEMPTS)) + 1;
  if (attempt <= ATTEMPTS_MAX) {
    sessionStorage.setItem(ATTEMPTS, String(attempt));
    setTimeout(() => location.reload(), 250 * attempt * (1 + Math.random()));
  } else {
    page.textContent =
      "Chatterbox could not be loaded. Reload the page. / " +
      "Chatterbox konnte nicht geladen werden. Lade die Seite neu.";
  }
});
