// Follows the demo's tour in a browser, and saves the manual's screenshots. Started by .ci/screenshots.
import { execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import readline from "node:readline";
import { chromium } from "playwright-core";

const [executablePath, program, ...programArguments] = process.argv.slice(2);
const data = fs.mkdtempSync(path.join(os.tmpdir(), "shardconsole-screenshots-"));
const demo = spawn(program, [...programArguments, "--demo", "--fleet", "redis", "--data", data], { stdio: ["ignore", "pipe", "inherit"] });
const exited = once(demo, "exit");

async function signInLink() {
  for await (const line of readline.createInterface({ input: demo.stdout })) {
    const link = line.match(/http\S+welcome#code=\S+/);
    if (link) {
      return link[0];
    }
  }

  throw new Error("The demo stopped before it printed its sign-in link.");
}

async function follow(page, link) {
  const url = route => new URL(route, link).href;
  const get = async route => (await page.request.get(url(`api/v1/${route}`))).json();
  const stage = name => page.waitForSelector(`.tour[data-stage=${name}]`, { state: "attached", timeout: 600_000 });
  const open = async route => {
    await page.goto(url(route));

    // Charts have no event for their last frame.
    await page.waitForTimeout(4000);
    await page.waitForFunction(() => !document.querySelector(".skeletons, .chart:empty"));
  };
  const save = async (name, route) => {
    await open(route);
    await page.locator(".tour").evaluate(banner => banner.style.setProperty("display", "none"));
    await page.screenshot({ path: `docs/images/${name}.png` });
    console.log(`docs/images/${name}.png`);
  };

  await page.goto(link);
  await page.fill("[name=name]", "operator");
  await page.fill("[name=password]", randomUUID());
  await page.click("button[type=submit]");
  await stage("PlanWaiting");
  await save("capacity", "capacity?factor=2");

  const plan = (await get("plans?state=proposed")).items[0].id;
  await save("plan", `plans/${plan}`);
  await page.locator(".tour").evaluate(banner => banner.style.removeProperty("display"));
  await page.click(".tour .btn");
  await page.click(".mud-dialog .btn.filled");
  await stage("Measured");

  // The whole sale is measured by then.
  await page.waitForTimeout(70_000);
  await save("heatmap", await page.getAttribute(".tour .btn", "href"));

  // The demo prevents its only trouble, so these two pages get a hot key and a stall.
  const server = (await get("nodes"))[0].name;
  const cli = ["-c", "-u", `redis://${server}`];
  const run = (...command) => execFileSync("valkey-cli", [...cli, ...command], { encoding: "utf8" });
  const isOwn = key => !execFileSync("valkey-cli", [...cli.slice(1), "EXISTS", key], { encoding: "utf8" }).includes("MOVED");
  const key = Array.from({ length: 100 }, (_, i) => `leaderboard:${i}`).find(isOwn);
  run("RPUSH", key, ...Array.from({ length: 20_000 }, (_, i) => `player:${i}`));
  const reader = spawn("valkey-cli", [...cli, "-r", "-1", "-i", "0.005", "LPOS", key, "nobody"], { stdio: "ignore" });
  try {
    await page.waitForTimeout(30_000);
    await save("causes", `fleet?node=${encodeURIComponent(server)}`);
  } finally {
    reader.kill();
  }

  run("EVAL", "local began = os.clock() repeat until os.clock() - began > 3", "0");
  await page.waitForTimeout(20_000);
  await save("timeline", "timeline");
}

let browser;
try {
  const link = await signInLink();
  demo.stdout.resume();
  browser = await chromium.launch({ executablePath });
  await follow(await browser.newPage({ viewport: { width: 1360, height: 820 }, reducedMotion: "reduce" }), link);
} finally {
  await browser?.close();
  demo.kill();
  await exited;
  fs.rmSync(data, { recursive: true });
}
