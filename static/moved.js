// Follows a link to a section or a page of the manual that has moved to another address.

/** @returns {void} */
function follow() {
  const link = document.getElementById(location.hash.slice(1)) ?? document.querySelector(".moved-page");
  if (link instanceof HTMLAnchorElement && link.matches(".moved, .moved-page")) location.replace(link.href);
}

addEventListener("hashchange", follow);
follow();
