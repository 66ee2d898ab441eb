// Gives each code block of the manual a Copy button.

/** The milliseconds for which a button shows its outcome. */
const OUTCOME_MS = 2000;

/** @param {HTMLElement} block */
function copyButton(block) {
  const button = Object.assign(document.createElement("button"), { type: "button", className: "copy", textContent: "Copy", ariaLive: "polite" });
  button.onclick = async () => {
    const copying = navigator.clipboard.writeText(block.textContent?.replace(/\n$/, "") ?? "");
    button.textContent = await copying.then(() => "Copied", () => "Not copied");
    setTimeout(() => (button.textContent = "Copy"), OUTCOME_MS);
  };
  return button;
}

// Only a secure context has the clipboard.
if (isSecureContext) for (const block of document.querySelectorAll("pre")) block.before(copyButton(block));
