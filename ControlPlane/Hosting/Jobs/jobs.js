// What the jobs' dashboard leaves to its host: the language of its words, and headings that skip no level for those who go by them.
document.documentElement.lang = "en";
for (const heading of document.querySelectorAll("h3")) heading.setAttribute("aria-level", "2");
