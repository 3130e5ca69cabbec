// `bluemarble player ban` and related commands: apply staff sanctions through calls to the feature `moderation`.
//
// The accounts log decides, and every other log and gateway is notified immediately. A command names the logs that
// don't confirm that. `player sanctions` lists those that haven't received it yet.
import { shortened } from '../../base/shortened.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';
import { SANCTION_REASON_MAX, type SanctionKind } from '../../wire/staff/sanction-calls.ts';
import type { FoundPlayer } from '../../wire/staff/support-questions.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../core/commands.ts';
import { ask } from '../control/ask-supervisor.ts';
import { callOrReport, whyNotEverywhere, worldIn } from './calls.ts';
import type { AnswerOf } from './operator-calls.ts';
import { playerLabel, caseNumbered, closeCase, namesOf } from './cases.ts';
import { cutOffGateways } from './cut-off-gateways.ts';
import { closableIn, readDescription } from './described-features.ts';
import { ownerInWorld, playerInWorld } from './find-player.ts';
import { realmClosings } from './sanction-reach.ts';
import { plainText, printResult, untilWhen } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';

/** This must match the limit in `moderation`. */
const BAN_MS_MAX = 2_592_000_000;
const WHY_MAX = 400;
/** The most sanctions that one call returns. */
const LISTED_MAX = 100;

type Imposed = Extract<SanctionKind, 'ban' | 'mute' | 'hold'>;

const WORDS = {
  ban: { done: 'is banned', lifted: "isn't banned any more", lift: 'unban', none: "isn't banned" },
  mute: { done: 'is muted', lifted: "isn't muted any more", lift: 'unmute', none: "isn't muted" },
  hold: {
    done: 'is held: nothing leaves their holdings',
    lifted: "isn't held any more",
    lift: 'release',
    none: "isn't held",
  },
} as const;

export interface Imposing {
  readonly kind: Imposed;
  readonly player: string;
  /** The duration, or `null` for a permanent sanction. */
  readonly forMs: number | null;
  readonly reason: string;
  readonly note: string;
  readonly report: number | undefined;
  /** Whether it may replace a sanction that ends later. */
  readonly mayShorten: boolean;
}

export async function imposeOn(
  { kind, player: text, report, mayShorten, ...said }: Imposing,
  options: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { forMs, reason, note } = said;
  return runForPlayer({ text, kind }, options, ports, async (world, found) => {
    const reported = report === undefined ? undefined : (await caseNumbered(report, world, ports))?.case;
    if (report !== undefined && reported === undefined) return undefined;
    if (reported !== undefined && reported.player !== found.player) {
      ports.terminal.note(
        `Report ${report} is about player ${reported.player}, and ${named(found)} is another, so nothing was done.\n`,
      );
      return undefined;
    }
    const former = await sanctionOf({ kind, player: found.player }, world, ports);
    const isLonger = kind === 'ban' && (isLong(forMs) || isLongBan(former, ports));
    const why = shortened(note === '' ? reason : `${reason}. ${note}`, WHY_MAX);
    const whom = { player: found.player, report: report ?? null };
    const explain = (_reason: string, detail?: string) =>
      isLonger && needsRole(detail) ? onlyLeads(found, isLong(forMs) ? undefined : former) : undefined;
    const done = await (mayShorten
      ? callOrReport(
          world,
          { call: `moderation.replace${isLonger ? 'Longer' : ''}`, args: { ...said, kind, ...whom }, why },
          ports,
          explain,
        )
      : callOrReport(
          world,
          { call: `moderation.${isLonger ? 'banLonger' : kind}`, args: { ...said, ...whom }, why },
          ports,
          explain,
        ));
    if (done === undefined) return undefined;
    const { untilMs, number } = done.value;
    const kept = former?.number === number ? former : undefined;
    const lines = [
      `${named(found)} ${WORDS[kind].done}, ${untilWhen(untilMs)}: ${plainText(kept?.reason ?? reason)}`,
      ...(kept === undefined
        ? []
        : [`This earlier ${kind} ends later than yours, so it stays. To replace it, add --shorten.`]),
    ];
    const result = { player: found.player, kind, untilMs, isLongerKept: kept !== undefined, staffCall: done.staffCall };
    // An earlier, interrupted run of this command may have closed the report already.
    if (report === undefined || reported?.isOpen !== true) return { result, lines };
    // One command prints one result.
    const quiet = { ...ports, terminal: { ...ports.terminal, print: () => {} } };
    const isHalf =
      (await closeCase({ case: report, note: `${kind}: ${reason}`, isActedOn: true }, options, quiet)) !== 0;
    return { result, lines: isHalf ? lines : [...lines, `Report ${report} is closed.`], isHalf };
  });
}

export async function liftFrom(
  { kind, player: text, why }: { readonly kind: Imposed; readonly player: string; readonly why: string },
  options: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { lift, lifted, none } = WORDS[kind];
  return runForPlayer({ text, kind }, options, ports, async (world, found) => {
    const { player } = found;
    const former = kind === 'ban' ? await sanctionOf({ kind, player }, world, ports) : undefined;
    const isLonger = isLongBan(former, ports);
    const done = await callOrReport(
      world,
      { call: `moderation.${isLonger ? 'unbanLonger' : lift}`, args: { player }, why },
      ports,
      (reason, detail) => {
        if (isLonger && needsRole(detail)) return onlyLeads(found, former);
        return reason.startsWith('not-') && reason !== 'not-allowed' ? `${named(found)} ${none}.` : undefined;
      },
    );
    return done && { result: { player, kind, staffCall: done.staffCall }, lines: [`${named(found)} ${lifted}.`] };
  });
}

export async function signOut(
  { player: text, why }: { readonly player: string; readonly why: string },
  options: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  return runForPlayer({ text }, options, ports, async (world, found) => {
    const { player } = found;
    const done = await callOrReport(world, { call: 'proofs.signOut', args: { player }, why }, ports);
    return (
      done && {
        result: { player, staffCall: done.staffCall },
        lines: [
          `${named(found)} is signed out on all devices, and needs a password, a linked account or a code of \`bluemarble player reset-password\` to come back.`,
        ],
      }
    );
  });
}

export interface Closing {
  readonly calls: readonly string[];
  readonly why: string;
  readonly isClosed: boolean;
}

/**
 * Closes or opens the calls one by one. A refusal doesn't stop the others, so a rerun finishes an interrupted command.
 */
export async function closeCalls(
  { calls, why, isClosed }: Closing,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const world = worldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const fault = isClosed ? await whyNotClosable(world, calls) : undefined;
  if (fault !== undefined) {
    terminal.note(`${fault}\n`);
    return EXIT_USAGE;
  }
  const refused = new Set<string>();
  const explain =
    (call: string) =>
    (reason: string): string | undefined => {
      refused.add(call);
      if (reason === 'always-open') return alwaysOpen(call);
      return reason === 'not-closed'
        ? `${call} isn't closed. \`bluemarble player sanctions\` lists closed calls by the names that closed them.`
        : undefined;
    };
  const changed: string[] = [];
  for (const call of calls) {
    const args = { call, reason: shortened(why, SANCTION_REASON_MAX), note: undefined };
    const done = await (isClosed
      ? callOrReport(world, { call: 'moderation.close', args, why }, ports, explain(call))
      : callOrReport(world, { call: 'moderation.open', args: { call }, why }, ports, explain(call)));
    if (done !== undefined) changed.push(call);
    else if (!refused.has(call)) break;
  }
  const gaps = changed.length === 0 ? [] : await gapsAfter({ calls: changed, isClosed }, world, ports);
  const incomplete = gaps.length === 0 ? undefined : gaps.join('\n');
  const [whole, partly] = isClosed ? ['closed for all players', 'partly closed'] : ['open again', 'partly open again'];
  const lines = changed.map((call) => `${call} is ${incomplete === undefined ? whole : partly}.`);
  if (isJson || lines.length > 0) printResult(terminal, isJson, { calls: changed, isClosed, incomplete }, lines);
  if (incomplete !== undefined) terminal.note(`${incomplete}\n`);
  return changed.length === calls.length && incomplete === undefined ? 0 : EXIT_NOT_DONE;
}

/** Returns a sentence for each place where the calls aren't as the operator wants them. */
async function gapsAfter(
  { calls, isClosed }: Omit<Closing, 'why'>,
  world: World,
  ports: CommandPorts,
): Promise<readonly string[]> {
  const unreached = await whyNotEverywhere(world, ports);
  if (!isClosed)
    return [...(unreached === undefined ? [] : [unreached]), ...(await realmClosings(world, ports, calls))];
  if (unreached === undefined) return [];
  const advice = 'In a realm that is cut off, run this command on one of its machines, with --realm NAME.';
  return world.topology.realms === undefined ? [unreached] : [unreached, advice];
}

/** Returns a sentence if players lack one of these calls. */
export async function whyNotClosable(world: World, calls: readonly string[]): Promise<string | undefined> {
  const described = await readDescription(world);
  const known = described && closableIn(described);
  const unknown = known && calls.find((call) => !known.has(call));
  if (known === undefined || unknown === undefined) return undefined;
  return `Players of this world have no call "${plainText(unknown)}", so nothing was done. Name a feature or one of its calls: ${near(unknown, known)}.`;
}

export function alwaysOpen(call: string): string {
  return `${call} can't be closed, since players could not log in, or read why they can't play.`;
}

type Listed = AnswerOf<'moderation.list'>[number];

export async function listSanctions(options: AskOptions, ports: CommandPorts): Promise<number> {
  const { terminal } = ports;
  const world = worldIn(options.folder, terminal);
  const done = world && (await callOrReport(world, { call: 'moderation.list', args: { player: null } }, ports));
  if (world === undefined || done === undefined) return EXIT_NOT_DONE;
  const list = done.value;
  const names = await namesOf(
    world,
    list.flatMap(({ player }) => (player === 0 ? [] : [player])),
    ports,
  );
  const lines = list.map(({ kind, player, call, reason, note, by, untilMs }) => {
    const what = kind === 'closed' ? call : `${playerLabel(player, names)}, ${untilWhen(untilMs)}`;
    return `${kind}  ${what}  by ${plainText(by)}: ${plainText(note === '' ? reason : `${reason} (${note})`)}`;
  });
  // People with a staff key can only reach gateways, not the supervisor.
  const status = world.topology.nodes.length === 0 ? undefined : await ask(options, { kind: 'status' }, terminal);
  const behind =
    status?.kind === 'status'
      ? [
          ...(status.view.troubles ?? [])
            .filter((each) => each.about.startsWith('sanctions of '))
            .map(({ text }) => text),
          ...cutOffGateways(status.view.nodes),
        ]
      : [];
  const inRealms = await realmClosings(world, ports);
  const none = lines.length + inRealms.length === 0 ? ['Nobody is banned, muted or held, and no call is closed.'] : [];
  const more =
    lines.length < LISTED_MAX
      ? []
      : [`These are the newest ${LISTED_MAX}. \`bluemarble player who\` shows what is in force against a player.`];
  printResult(terminal, options.isJson, { list, behind, inRealms }, [
    ...none,
    ...lines,
    ...more,
    ...inRealms,
    ...behind,
  ]);
  return 0;
}

function isLong(forMs: number | null): boolean {
  return forMs === null || forMs > BAN_MS_MAX;
}

/** Whether the ban is active and longer than 30 days. Only leads may change it, with separate calls. */
function isLongBan(ban: Listed | undefined, { clock }: CommandPorts): boolean {
  return (
    ban !== undefined && (ban.untilMs ?? Infinity) > clock.wallMs() && isLong(ban.untilMs && ban.untilMs - ban.atMs)
  );
}

/** Gateways refuse a role that is too low as `not-allowed`, and name the required role. */
function needsRole(detail = ''): boolean {
  return detail.includes(' needs the role ');
}

/** Explains a refusal to a moderator. `former` is the long ban that is in their way, if there is one. */
function onlyLeads(found: FoundPlayer, former: Listed | undefined): string {
  const ask = '`bluemarble access staff` shows who is a lead.';
  return former === undefined
    ? `Nothing was done, because only a lead may ban for more than 30 days. Ban with --for 30d, or ask a lead. ${ask}`
    : `${named(found)} is already banned, ${untilWhen(former.untilMs)}. Nothing was done, because only a lead may change or end a ban of more than 30 days. ${ask}`;
}

/** Returns the player's latest sanction of this kind, which may have ended. */
async function sanctionOf(
  { kind, player }: Pick<Listed, 'kind' | 'player'>,
  world: World,
  ports: CommandPorts,
): Promise<Listed | undefined> {
  const done = await callOrReport(world, { call: 'moderation.list', args: { player } }, ports);
  return (done?.value ?? []).find((each) => each.kind === kind);
}

interface Told {
  readonly result: object;
  readonly lines: readonly string[];
  /** Another part of the request, such as closing the report, failed. */
  readonly isHalf?: boolean;
}

/** Finds the player, and prints what `work` has done. */
async function runForPlayer(
  { text, kind }: { readonly text: string; readonly kind?: Imposed },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
  work: (world: World, found: FoundPlayer) => Promise<Told | undefined>,
): Promise<number> {
  const meant = await (kind === 'hold' ? ownerInWorld : playerInWorld)(folder, text, ports);
  if (typeof meant === 'number') return meant;
  const { world, found } = meant;
  const told = await work(world, found);
  if (told === undefined) return EXIT_NOT_DONE;
  const incomplete = await whyNotEverywhere(world, ports);
  printResult(ports.terminal, isJson, { ...told.result, incomplete }, told.lines);
  if (incomplete !== undefined) ports.terminal.note(`${incomplete}\n`);
  return told.isHalf === true ? EXIT_NOT_DONE : 0;
}

function named({ player, name, logIn }: FoundPlayer): string {
  return isBagNumber(player) ? `Bag ${player}` : `${plainText(name ?? logIn)} (player ${player})`;
}

/** Suggests names: the calls of the same feature, or else all features. */
function near(text: string, known: ReadonlySet<string>): string {
  const feature = text.slice(0, Math.max(0, text.indexOf('.')));
  const own = [...known].filter((each) => each.startsWith(`${feature}.`));
  return (feature !== '' && own.length > 0 ? own : [...known].filter((each) => !each.includes('.'))).join(', ');
}
