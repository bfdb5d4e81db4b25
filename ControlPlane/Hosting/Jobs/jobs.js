// What the jobs' dashboard leaves to its host: the language of its words, and headings that skip no level for those who go by them.
document.documentElement.lang = "en";
for (const heading of document.querySelectorAll("h3")) heading.setAttribute("aria-level", "2");

// Hangfire calls a job without a cron schedule "Disabled", although the control plane's timer runs it.
for (const cron of document.querySelectorAll(".cron-badge")) {
  if (cron.textContent.trim() !== "0 0 31 2 *") continue;
  cron.closest("tr").querySelector(".label-default.text-uppercase")?.replaceWith("by timer");
  cron.replaceWith("none");
}
