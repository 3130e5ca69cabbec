// Turns the samples of a load test into figures, and says whether the work was done.
//
// `load-steps.ts` calls it for each step. `bluemarble world load --json` prints these types. It's pure.
import type { OwnUsage, ProcessUsage } from '../../adapters/node/processes/usage.ts';
import type { RuleCost } from '../../wire/status/status.ts';
import { count, grouped } from '../core/lines.ts';

/** A step fails if a larger share of its calls failed, or of its bots is offline. */
const FAILED_SHARE_MAX = 0.01;

export interface CallFigures {
  readonly done: number;
  /** A rule refused these calls. A refusal is quick, so the latency leaves them out. */
  readonly rejected: number;
  /** These calls were `unavailable` or `uncertain`, or their rule threw. */
  readonly failed: number;
  /** It's `null` without calls. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

export interface TimedCalls extends CallFigures {
  readonly calls: readonly (CallFigures & { readonly call: string })[];
}

/** Records what the bots did during one measurement. */
export interface BotsSample extends TimedCalls, OwnUsage {
  readonly online: number;
  readonly seconds: number;
}

/** Records what the servers have used since their start. */
export interface ServersSample {
  readonly atMs: number;
  readonly processes: readonly (ProcessUsage & { readonly name: string; readonly pid: number })[];
  /** The entries of all nodes. */
  readonly rules: readonly RuleCost[];
  /** Adds up the newest term or epoch of each log. */
  readonly terms?: number | undefined;
  readonly diskBytes?: number | undefined;
  readonly auditLogBytes?: number | undefined;
}

/** A rule's cost on all nodes together. */
export interface RuleFigures {
  readonly rule: string;
  readonly runsPerSecond: number;
  readonly msPerRun: number;
  readonly msPerSecond: number;
}

export interface LoadStep extends TimedCalls {
  readonly players: number;
  readonly online: number;
  /** The servers' cores and memory. */
  readonly cores: number;
  readonly memoryBytes: number;
  readonly memoryBytesPerPlayer: number;
  readonly botCores: number;
  /** Counts elections and promotions. No node fails in a load test, so each one is a false alarm. */
  readonly failovers: number;
  /** A figure is `null` if the system doesn't report it. */
  readonly perPlayerSecond: {
    readonly processorMs: number;
    readonly diskBytes: number | null;
    readonly auditLogBytes: number | null;
    readonly receivedBytes: number;
    readonly sentBytes: number;
  };
  readonly processes: readonly { readonly name: string; readonly cores: number; readonly memoryBytes: number }[];
  /** The costliest comes first. */
  readonly rules: readonly RuleFigures[];
}

export interface LoadReport {
  readonly steps: readonly LoadStep[];
  /** The text that the bots' own check returned. */
  readonly checked: string | null;
  readonly problems: readonly string[];
}

/** The test can't go on. The message says why, and what helps. */
export class LoadError extends Error {}

/** Throws `LoadError` if a server has restarted, because its counters began again. */
export function stepOf(players: number, bots: BotsSample, before: ServersSample, after: ServersSample): LoadStep {
  const { seconds: botSeconds, processorMs, receivedBytes, sentBytes, ...played } = bots;
  const seconds = (after.atMs - before.atMs) / 1_000;
  const processes = before.processes.map(({ name, pid, processorMs: formerMs }) => {
    const now = after.processes.find((each) => each.pid === pid);
    if (now === undefined) throw new LoadError(`${name} stopped during the step. Try fewer players.`);
    return { name, cores: (now.processorMs - formerMs) / 1_000 / seconds, memoryBytes: now.residentBytes };
  });
  const cores = processes.reduce((sum, each) => sum + each.cores, 0);
  const memoryBytes = processes.reduce((sum, each) => sum + each.memoryBytes, 0);
  const growth = (from?: number, to?: number): number | null =>
    from === undefined || to === undefined || to < from ? null : (to - from) / seconds / players;
  return {
    players,
    ...played,
    cores,
    memoryBytes,
    memoryBytesPerPlayer: memoryBytes / players,
    botCores: processorMs / 1_000 / botSeconds,
    failovers: Math.max(0, (after.terms ?? 0) - (before.terms ?? 0)),
    perPlayerSecond: {
      processorMs: (cores * 1_000) / players,
      diskBytes: growth(before.diskBytes, after.diskBytes),
      auditLogBytes: growth(before.auditLogBytes, after.auditLogBytes),
      receivedBytes: receivedBytes / botSeconds / players,
      sentBytes: sentBytes / botSeconds / players,
    },
    processes,
    rules: rulesBetween(before.rules, after.rules, seconds),
  };
}

function rulesBetween(before: readonly RuleCost[], after: readonly RuleCost[], seconds: number): RuleFigures[] {
  const former = Map.groupBy(before, ({ rule }) => rule);
  const total = (of: 'runs' | 'totalMs', costs: readonly RuleCost[] = []): number =>
    costs.reduce((sum, cost) => sum + cost[of], 0);
  return [...Map.groupBy(after, ({ rule }) => rule)]
    .flatMap(([rule, costs]) => {
      const runs = total('runs', costs) - total('runs', former.get(rule));
      const ms = total('totalMs', costs) - total('totalMs', former.get(rule));
      return runs > 0 ? [{ rule, runsPerSecond: runs / seconds, msPerRun: ms / runs, msPerSecond: ms / seconds }] : [];
    })
    .sort((a, b) => b.msPerSecond - a.msPerSecond);
}

/** Returns a sentence for each reason why the step doesn't count. */
export function problemsOf(step: LoadStep, p99MsMax: number = Infinity): readonly string[] {
  const { players, online, done, rejected, failed, p99Ms, calls } = step;
  const all = done + rejected + failed;
  const problems: string[] = [];
  if (players - online > players * FAILED_SHARE_MAX)
    problems.push(`only ${grouped(online)} stayed online. Give each bot its own account, or try fewer players.`);
  if (failed > all * FAILED_SHARE_MAX) {
    const worst = calls.reduce((a, b) => (b.failed > a.failed ? b : a)).call;
    problems.push(
      `${grouped(failed)} of ${count(all, 'call')} failed, mostly ${worst}. Its rule throws, or the world is overloaded.`,
    );
  } else if (done === 0) {
    const cure =
      rejected > 0 ? 'Your rules refused them all, so check your bots.' : 'Let bots make calls, or raise --for.';
    problems.push(`no call was done. ${cure}`);
  } else if (p99Ms !== null && p99Ms > p99MsMax) {
    problems.push(`p99 is ${grouped(p99Ms)} ms, and your limit is ${grouped(p99MsMax)} ms.`);
  }
  return problems.map((text) => `With ${count(players, 'player')}, ${text}`);
}
