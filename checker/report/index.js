// Filters the list of runs, and follows the store if schism serves the page.
"use strict";
(() => {
  const one = (selector) => document.querySelector(selector);
  const search = one("#search"), show = one("#show"), more = one("#more");
  const page = 200; // rows; a browser needs seconds to lay out thousands
  let limit = page;

  function filter() {
    const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
    const rows = document.querySelectorAll("#runs tbody tr");
    let found = 0;
    for (const row of rows) {
      const text = words.length ? [...row.cells].map((cell) => cell.textContent).join(" ").toLowerCase() : "";
      const chosen = show.value === "bad" ? row.className === "broken" : !show.value || show.value === row.cells[1].textContent;
      const fits = chosen && words.every((word) => text.includes(word));
      row.hidden = !fits || ++found > limit;
    }
    more.hidden = found <= limit;
    one("#count").textContent = found === rows.length ? "" : `${found} of ${rows.length}`;
  }

  for (const field of [search, show]) field.addEventListener("input", () => { limit = page; filter(); });
  more.addEventListener("click", () => { limit += 5 * page; filter(); });
  document.addEventListener("keydown", (e) => {
    if (e.key === "/" && e.target !== search) {
      e.preventDefault();
      search.focus();
    }
  });
  one("#filters").hidden = false;
  filter();
  document.documentElement.classList.add("filtered");

  let shown = "";
  async function follow() {
    try {
      const answer = document.hidden ? null : await fetch(location.pathname);
      if (answer?.ok && answer.headers.get("ETag") !== shown) {
        shown = answer.headers.get("ETag");
        const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
        const focus = document.activeElement.closest("a")?.href, within = document.activeElement.closest("[id]")?.id;
        for (const part of [".verdict", "#runs", "#scenarios"]) one(part).replaceWith(fresh.querySelector(part));
        document.title = fresh.title;
        const known = [...show.options].map((option) => option.value);
        show.append(...[...fresh.querySelector("#show").options].filter((option) => !known.includes(option.value)));
        filter();
        const links = document.getElementById(within)?.querySelectorAll("a") ?? [];
        [...links].find((a) => a.href === focus)?.focus({ preventScroll: true });
      }
      one("#lost").hidden = true;
    } catch {
      one("#lost").hidden = false;
    }
    setTimeout(follow, 2000);
  }
  if (one("#lost")) setTimeout(follow, 2000);
})();
