// Reports the exceptions of features: in the log with the stack, and as a trouble, which `status` shows.
//
// The roles of nodes hand it to the state machines of their logs. Players can make a call throw as often as they
// ask it, so each is logged once in a while; how often it threw stands in the trouble. The node's incidents have each player.
// Invariant: a trouble has no player and no arguments, because `/v1/status` needs no key. Its public text also lacks
// the error's message.
import { ForeignDataError } from '../../base/errors.ts';
import { failedCall } from '../../base/rule-call.ts';
import { SkippedRuleError } from '../../base/running-rule.ts';
import { HIDDEN_MESSAGE } from '../../runtime/troubles.ts';
import { STORE_NAME } from '../topology/store-plan.ts';
import { type FaultReport, reportOf } from '../../world/core/fault-report.ts';
import { ERASURES_OF, FIND_PERSONAL } from '../../wire/personal.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import type { NodeSetting } from './node-role.ts';

const LOG_EVERY_MS = 10_000;
const OF_STUDIO = 'your feature code failed in';

export function failedFeatures({ ports, troubles, threw }: NodeSetting): (fault: Fault) => void {
  const { clock, logger } = ports;
  /** As many as there are calls in the logs of this node. */
  const logged = new Map<string, { readonly silentUntilMs: number; readonly texts: readonly [string, string] }>();
  return (given) => {
    const { log, at, cause, isStock, place } = given;
    // No code has failed here: the code of a removed feature is missing.
    if (at === FIND_PERSONAL && cause instanceof ForeignDataError)
      return troubles.report(ERASURES_OF + log, cause.message);
    const fault = { ...given, call: failedCall(at, cause) };
    threw?.(fault);
    // A zone has its region's name for its rules, but its own for operators.
    const about = `${at} in ${place === undefined || log === STORE_NAME ? log : place.log}`;
    const [last, nowMs] = [logged.get(about), clock.monotonicMs()];
    const isSilent = last !== undefined && nowMs < last.silentUntilMs;
    const isUnkept = isSilent && place?.unlogged !== undefined;
    const report = isUnkept ? undefined : reportOf(fault, 'texts');
    const source = { kind: 'error', rule: at, log: place?.log ?? log, isEntry: isEntry(place) } as const;
    const incident = { atMs: place?.timeMs ?? clock.wallMs(), player: fault.call?.player ?? 0 };
    // A skipped rule has not run, so a replay would show nothing.
    const replay = cause instanceof SkippedRuleError ? undefined : report?.entry;
    ports.noteIncident?.({ ...source, ...incident, replay, error: report?.error });
    // The trouble must name a call that the node has kept.
    if (report === undefined) return last && troubles.report(about, ...last.texts);
    const troubleOf = (shown: FaultReport): string =>
      isStock === true ? stockTrouble(at, shown) : studioTrouble(fault, shown);
    const texts = [troubleOf(report), troubleOf({ ...report, error: HIDDEN_MESSAGE })] as const;
    troubles.report(about, ...texts);
    if (given.againMs !== undefined) troubles.setFollowUp(about, overdueText(at), given.againMs - clock.wallMs());
    if (isSilent) return;
    logged.set(about, { silentUntilMs: nowMs + LOG_EVERY_MS, texts });
    if (place?.unlogged !== undefined) ports.keepFailedCall?.(place);
    const { stack, player, args, entry } = report;
    const facts = { log, at, player, args, entry, replay: entry && `bluemarble replay ${entry}`, stack };
    if (isStock === true) logger.log('error', 'stock-feature-threw', facts);
    else logger.log('error', 'feature-threw', facts);
  };
}

function isEntry(place: Fault['place']): boolean {
  return place !== undefined && place.unlogged === undefined;
}

/** Ends the troubles of a studio's former code in a log. Code that still throws reports them again. */
export function forgetFailures(troubles: NodeSetting['troubles'], log: string): void {
  troubles.endAll((about, text) => about.endsWith(` in ${log}`) && text.startsWith(OF_STUDIO));
}

/** Lists work that has failed before this node loaded the log's state. */
export function reportOverdue(
  { ports, troubles }: NodeSetting,
  { log, at, againMs }: { readonly log: string; readonly at: string; readonly againMs: number },
): void {
  troubles.resumeFollowUp(`${at} in ${log}`, overdueText(at), againMs - ports.clock.wallMs());
}

function overdueText(at: string): string {
  return `${at} has failed, so its work is overdue. Just wait: unless you have removed that rule, the world runs it again within about a minute`;
}

function studioTrouble({ at, cause, consequence = 'The call was rolled back' }: Fault, report: FaultReport): string {
  // A skipped rule has not run, so a replay would show nothing.
  const replay = cause instanceof SkippedRuleError ? '' : replayAdvice(report);
  return `${OF_STUDIO} ${at}: ${report.error}. ${consequence}.${replay} Fix the code and publish it. The stack trace is in log.jsonl, event feature-threw`;
}

function stockTrouble(at: string, report: FaultReport): string {
  return `BlueMarble's own code failed in ${at}: ${report.error}. The call was rolled back, and other calls go on.${replayAdvice(report)} Report this bug with the stack trace from log.jsonl, event stock-feature-threw`;
}

function replayAdvice({ entry }: FaultReport): string {
  return entry === undefined ? '' : ` Run it again with \`bluemarble replay ${entry}\`.`;
}
