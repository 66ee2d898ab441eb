// Follows a link to a section of the manual that has moved to another address.

/** @returns {void} */
function follow() {
  const link = document.getElementById(location.hash.slice(1));
  if (link instanceof HTMLAnchorElement && link.matches(".moved")) location.replace(link.href);
}

addEventListener("hashchange", follow);
follow();
