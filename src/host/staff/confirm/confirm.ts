// `bluemarble access confirm 4711` and `bluemarble access decline 4711`: a second person decides a call that someone
// else requested.
//
// The log of staff calls checks who may decide (`system/staff.ts`).
import { hasStacks } from '../../../system/item-holdings.ts';
import { rejected } from '../../../base/errors.ts';
import type { StaffAnswer } from '../../../wire/staff/outside-call.ts';
import { AUTHOR_REMOVED } from '../../../wire/staff/staff-calls.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../../core/commands.ts';
import { type CallTotals, totalsOf, totalsText, withMoved } from '../call-totals.ts';
import {
  callAsOperator,
  callOrReport,
  callWorld,
  type NotingPorts,
  sentenceOf,
  waitingArgs,
  worldIn,
} from '../calls.ts';
import type { WaitingCall } from '../operator-calls.ts';
import { whyNotToErase } from '../earlier-erasure.ts';
import {
  PREVIEWED_MAX,
  receiverLines,
  receiversOfGift,
  SHOWN_MAX,
  type ShownReceivers,
} from '../gift/shown-receivers.ts';
import { plainText, printResult } from '../../core/lines.ts';
import { NotDone, SavedPlans } from '../undo/saved-plans.ts';
import type { World } from '../../core/world-folder.ts';

const SEEN = '`bluemarble world audit staff` shows what came of it.';

/** `totals` is `null` if the arguments, or the plan that they name, can't be read. */
type Reviewed = WaitingCall & {
  readonly totals: CallTotals | null;
  /** Only a gift has them. They are `null` if they can't be read. */
  readonly receivers?: ShownReceivers | null;
};

export async function listWaiting({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const list: Reviewed[] = [];
  for (;;) {
    const args = { after: list.at(-1)?.staffCall ?? 0 };
    const page = (await callOrReport(world, { call: 'staff.waiting', args }, ports))?.value;
    if (page === undefined) return EXIT_NOT_DONE;
    if (page.length === 0) break;
    for (const each of page) list.push(await reviewed(each, world, ports));
  }
  const next = 'Decide with `bluemarble access confirm NUMBER` or `bluemarble access decline NUMBER --why "…"`.';
  const lines = list.length === 0 ? ['No call waits for a second person.'] : [...list.flatMap(linesOf), next];
  printResult(ports.terminal, isJson, list, lines);
  return 0;
}

/** `bluemarble access confirm 4711 --preview`: shows one call with all its receivers, and confirms nothing. */
export async function previewWaiting(
  staffCall: number,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const page = world && (await callOrReport(world, { call: 'staff.waiting', args: { after: staffCall - 1 } }, ports));
  if (world === undefined || page === undefined) return EXIT_NOT_DONE;
  const waiting = numbered(staffCall, page.value);
  if (waiting === undefined) {
    ports.terminal.note(
      `Staff call ${staffCall} doesn't wait. \`bluemarble access confirm\` lists the calls that do.\n`,
    );
    return EXIT_NOT_DONE;
  }
  const shown = await reviewed(waiting, world, ports, PREVIEWED_MAX);
  printResult(ports.terminal, isJson, shown, [...linesOf(shown), 'Nothing was confirmed.']);
  return 0;
}

function numbered(staffCall: number, page: readonly WaitingCall[]): WaitingCall | undefined {
  return page.find((each) => each.staffCall === staffCall);
}

/** Adds what the call would move, and a gift's receivers. */
export async function reviewed(
  waiting: WaitingCall,
  world: World,
  ports: NotingPorts,
  namesMax: number = SHOWN_MAX,
): Promise<Reviewed> {
  const { call, args } = waiting;
  if (args === undefined) return { ...waiting, totals: null };
  const gift = waitingArgs('gifts.open', waiting)?.gift;
  const shown =
    typeof gift === 'number'
      ? { ...waiting, receivers: await receiversOfGift({ gift, max: namesMax }, world, ports) }
      : waiting;
  try {
    const lossesOf = (plan: number) => new SavedPlans(world, ports.clock).losses(plan);
    const mayHaveStacks = world.stock === undefined || hasStacks(world.stock['holdings']);
    return { ...shown, totals: withMoved(await totalsOf(call, args, lossesOf, mayHaveStacks), waiting.moved) };
  } catch (cause) {
    if (cause instanceof NotDone) return { ...shown, totals: null };
    throw cause;
  }
}

export function giftLines({ staffCall, receivers }: Reviewed): readonly string[] {
  if (receivers === undefined) return [];
  if (receivers === null) return ["The gift's receivers can't be read now. Look again before you confirm it."];
  const { players, first } = receivers;
  if (players === 0) return ['The gift has no receivers: it was withdrawn, has ended, or never had any. Decline it.'];
  const hint = `\`bluemarble access confirm ${staffCall} --preview\` lists more of them before you confirm.`;
  const hasMore = first.length === SHOWN_MAX && players > SHOWN_MAX;
  return [...receiverLines({ players, words: 'as the world has saved them' }, first), ...(hasMore ? [hint] : [])];
}

function linesOf(waiting: Reviewed): readonly string[] {
  const { staffCall, by, call, shownArgs, args, why, atMs, totals } = waiting;
  const head = `${staffCall}  ${new Date(atMs).toISOString()}  ${plainText(call)} by ${plainText(by)}: ${plainText(why)}`;
  if (shownArgs === '') return [head, "    Your role can't read its arguments."];
  return [
    head,
    `    ${totals === null ? "The totals can't be read now, and the next line may be incomplete." : `In all: ${totalsText(totals)}`}`,
    `    ${plainText(args === undefined ? shownArgs : JSON.stringify(args))}`,
    ...giftLines(waiting).map((line) => `    ${line}`),
  ];
}

export async function confirmCall(
  staffCall: number,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal, clock } = ports;
  const world = worldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  if (!isJson) await showBefore(staffCall, world, ports);
  const request = { call: 'staff.confirm', args: undefined, region: undefined, confirms: staffCall };
  const hindrance = await whyNotToErase(world, staffCall, clock);
  const outcome: StaffAnswer =
    hindrance === undefined ? await callAsOperator(world, request, clock) : rejected('not-allowed', hindrance);
  if (isJson) terminal.print(`${JSON.stringify(outcome)}\n`);
  else if (outcome.kind === 'done') {
    const returned = outcome.value === null ? '' : ` It returned ${JSON.stringify(outcome.value)}`;
    terminal.print(`Staff call ${staffCall} is confirmed and done.${returned}\n`);
  } else terminal.note(`${hindrance ?? whyNot(staffCall, outcome)}\n`);
  return outcome.kind === 'done' ? 0 : EXIT_NOT_DONE;
}

/** Shows the call and its totals. If it can't be read, the answer to the confirmation says why. */
async function showBefore(staffCall: number, world: World, ports: CommandPorts): Promise<void> {
  const page = await callWorld(world, { call: 'staff.waiting', args: { after: staffCall - 1 } }, ports.clock);
  const waiting = page.kind === 'done' ? numbered(staffCall, page.value) : undefined;
  if (waiting !== undefined) ports.terminal.note(`${linesOf(await reviewed(waiting, world, ports)).join('\n')}\n`);
}

export async function declineCall(
  { staffCall, why }: { readonly staffCall: number; readonly why: string },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const order = { call: 'staff.decline', args: { staffCall }, why } as const;
  const declined = world && (await callOrReport(world, order, ports, (reason) => whyNotDeclined(staffCall, reason)));
  if (declined === undefined) return EXIT_NOT_DONE;
  const line = `Staff call ${staffCall} is declined. Nobody can confirm it any more.`;
  printResult(ports.terminal, isJson, { staffCall, isDeclined: true }, [line]);
  return 0;
}

function whyNotDeclined(staffCall: number, reason: string): string | undefined {
  if (reason === 'no-such-call') return noSuchCall(staffCall);
  return reason === 'not-waiting' ? `It's too late to decline staff call ${staffCall}. ${SEEN}` : undefined;
}

function noSuchCall(staffCall: number): string {
  return `There is no staff call ${staffCall}. \`bluemarble world audit staff\` lists them.`;
}

function whyNot(staffCall: number, outcome: Parameters<typeof sentenceOf>[2]): string {
  if (outcome.kind === 'uncertain' && !outcome.mayBeLost)
    return `The answer did not come in time, so staff call ${staffCall} may have been made. Run the same command again to learn the outcome.`;
  switch (outcome.kind === 'rejected' ? outcome.reason : '') {
    case 'same-person':
      return `Nothing was done (same-person): you have asked for staff call ${staffCall} yourself, so another person has to confirm it. If you run the world alone, you can do so an hour after you asked.`;
    case 'not-waiting':
      return `Staff call ${staffCall} doesn't wait any more: it was confirmed, declined or dropped. ${SEEN}`;
    case AUTHOR_REMOVED:
      return `Staff call ${staffCall} is dropped, because its author's key was revoked or has ended.`;
    case 'author-paused':
      return `A restore has paused the key that asked for staff call ${staffCall}, so the call still waits. \`bluemarble status\` says what to do.`;
    case 'changed-since':
      return `Nothing was taken (changed-since): after staff call ${staffCall}, somebody changed its plan or asked for another plan of the same exploit. \`bluemarble access confirm\` lists the calls that still wait. For this plan, its author must ask again.`;
    case 'plans-overlap':
      return `Nothing was taken (plans-overlap): ${outcome.kind === 'rejected' ? outcome.detail : ''}.`;
    case 'no-such-call':
      return noSuchCall(staffCall);
    default:
      return sentenceOf(`Staff call ${staffCall}`, '', outcome);
  }
}
