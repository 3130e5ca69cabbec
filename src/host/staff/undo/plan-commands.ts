// `bluemarble world undo 3`: shows a saved plan, judges its players, carries it out, and returns goods taken by
// mistake.
//
// A killed run can be repeated. The world tracks what is left of each loss, and takes no more than that.
import { crc32c } from '../../../base/crc32c.ts';
import type { StaffAnswer } from '../../../wire/staff/outside-call.ts';
import type { Plan } from '../../../system/undo.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../../core/commands.ts';
import { callWorld, worldIn } from '../calls.ts';
import type { AnswerOf, ArgsOf, CallName } from '../operator-calls.ts';
import { formatDuration } from '../../core/duration.ts';
import { playerMeant } from '../find-player.ts';
import { count, grouped, printResult } from '../../core/lines.ts';
import { andStacks, countOf, stacksField } from '../stacks-text.ts';
import type { Stacks } from '../../../wire/economy/goods.ts';
import type { World } from '../../core/world-folder.ts';
import { carryOut, type Taken } from './carrying-out.ts';
import { claimApproval } from './overlapping-plans.ts';
import { NotDone, SavedPlans } from './saved-plans.ts';
import { inColumns, lossLines, nameOf, planLine } from './shown-plan.ts';
import { bagNumberIn } from '../../../wire/economy/bags.ts';

/** The default message to players. */
const TEXT = 'This came from a fault in the game, which is now undone.';
const HELD_TEXT = 'Staff are undoing a fault in the game.';
const LOST_APPROVAL =
  'The economy has lost the approval of this plan, so nothing was taken now. To ask again, give another --why.';
const PREVIEWED_AT_ONCE = 8;

export type PlanAction =
  | { readonly kind: 'show' }
  /** `5=guilty,16=innocent,others=innocent` */
  | { readonly kind: 'judge'; readonly verdicts: string }
  | { readonly kind: 'preview' }
  /** `forMs` is the duration of the hold, and `text` is the message to players. */
  | { readonly kind: 'hold'; readonly forMs: number; readonly text: string | undefined }
  | { readonly kind: 'do'; readonly why: string | undefined; readonly text: string | undefined }
  /** `name` is any name of the player. */
  | { readonly kind: 'give-back'; readonly name: string; readonly why: string | undefined };

interface PlanContext {
  readonly world: World;
  readonly plans: SavedPlans;
  readonly options: AskOptions;
  readonly ports: CommandPorts;
}

export function listPlans(options: AskOptions, ports: CommandPorts): Promise<number> {
  return atDesk(options, ports, async ({ plans }) => {
    const all = await plans.all();
    const none = 'No exploit is being undone. To begin: bluemarble world undo FEATURE.CALL --from 10:00 --rightful 50';
    printResult(ports.terminal, options.isJson, all, all.length === 0 ? [none] : all.map(planLine));
    return 0;
  });
}

export function workOnPlan(
  number: number,
  request: PlanAction,
  options: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  return atDesk(options, ports, async (desk) => {
    const plan = await desk.plans.find(number);
    if (plan === undefined)
      return complain(desk, `There is no plan ${number}: \`bluemarble world undo\` lists those that there are.`);
    switch (request.kind) {
      case 'show':
        return show(desk, plan);
      case 'judge':
        return judge(desk, plan, request.verdicts);
      case 'preview':
        return preview(desk, plan);
      case 'hold':
        return hold(desk, plan, request);
      case 'do':
        return perform(desk, plan, request);
      case 'give-back':
        return giveBack(desk, plan, request);
    }
  });
}

async function atDesk(
  options: AskOptions,
  ports: CommandPorts,
  work: (desk: PlanContext) => Promise<number>,
): Promise<number> {
  const world = worldIn(options.folder, ports.terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  try {
    return await work({ world, plans: new SavedPlans(world, ports.clock), options, ports });
  } catch (cause) {
    if (!(cause instanceof NotDone)) throw cause;
    ports.terminal.note(`${cause.message}\n`);
    return EXIT_NOT_DONE;
  }
}

function complain({ ports }: PlanContext, sentence: string, code: number = EXIT_USAGE): number {
  ports.terminal.note(`${sentence}\n`);
  return code;
}

async function show({ plans, options, ports }: PlanContext, plan: Plan): Promise<number> {
  const losses = await plans.allLosses(plan.plan);
  const names = await plans.names(losses.map(({ player }) => player));
  printResult(ports.terminal, options.isJson, { ...plan, losses }, [planLine(plan), '', ...lossLines(losses, names)]);
  return 0;
}

async function judge(desk: PlanContext, plan: Plan, verdicts: string): Promise<number> {
  const said = verdictsIn(verdicts);
  if (typeof said === 'string') return complain(desk, said);
  const losses = await desk.plans.allLosses(plan.plan);
  const strange = [...said.keys()].find((player) => player !== 0 && !losses.some((loss) => loss.player === player));
  if (strange !== undefined)
    return complain(
      desk,
      `Player ${strange} is not in plan ${plan.plan}, so nobody was judged. \`bluemarble world undo ${plan.plan}\` shows the numbers of its players.`,
    );
  const others = said.get(0);
  for (const { player, verdict } of losses) {
    const isGuilty = said.get(player) ?? (verdict === 'perhaps' ? others : undefined);
    if (isGuilty !== undefined) await desk.plans.ask('undo.judge', { plan: plan.plan, player, isGuilty });
  }
  return show(desk, (await desk.plans.find(plan.plan)) ?? plan);
}

/** Parses verdicts by player number. The key 0 stands for all other players who still need a verdict. */
function verdictsIn(text: string): ReadonlyMap<number, boolean> | string {
  const said = new Map<number, boolean>();
  for (const part of text.split(',')) {
    const [, who = '', verdict] = /^\s*(\d{1,16}|others)=(guilty|innocent)\s*$/.exec(part) ?? [];
    if (verdict === undefined)
      return `"${part.trim()}" is no verdict: write PLAYER=guilty, PLAYER=innocent or others=innocent, separated by commas. PLAYER is a player's number in the plan.`;
    said.set(who === 'others' ? 0 : Number(who), verdict === 'guilty');
  }
  return said;
}

async function preview({ plans, options, ports }: PlanContext, plan: Plan): Promise<number> {
  const losses = (await plans.allLosses(plan.plan)).filter(({ verdict }) => verdict !== 'cleared');
  const names = await plans.names(losses.map(({ player }) => player));
  const rows: {
    readonly player: number;
    readonly has: number | null;
    readonly gold: number;
    readonly items: number;
    readonly stacks?: Stacks;
    readonly isSure: boolean;
  }[] = [];
  for (let at = 0; at < losses.length; at += PREVIEWED_AT_ONCE) {
    const some = losses.slice(at, at + PREVIEWED_AT_ONCE);
    const held = await Promise.all(some.map(({ player }) => plans.holdingsOf(player)));
    for (const [place, { player, verdict, goldLeft, itemsLeft, stacksLeft = [] }] of some.entries()) {
      const now = held[place];
      const items = now === undefined ? itemsLeft : itemsLeft.filter((id) => now.items.includes(id));
      const stacks = stacksLeft.map(({ kind, count: owed }) => ({
        kind,
        count: now === undefined ? owed : Math.min(owed, countOf(now.stacks, kind)),
      }));
      rows.push({
        player,
        has: now?.gold ?? null,
        gold: Math.min(goldLeft, now?.gold ?? goldLeft),
        items: items.length,
        ...stacksField(stacks),
        isSure: verdict !== 'perhaps',
      });
    }
  }
  const shown = rows.map(({ player, has, gold, items, stacks, isSure }) => [
    ...[
      nameOf(player, names),
      has === null ? '?' : grouped(has),
      `${has === null ? 'at most ' : ''}${grouped(gold)} gold, ${count(items, 'item')}${andStacks(stacks)}`,
    ],
    isSure ? '' : 'if you find them guilty',
  ]);
  const sum = rows.reduce((all, { gold }) => all + gold, 0);
  const lines = [
    ...inColumns([['PLAYER', 'GOLD NOW', 'WOULD LOSE', ''], ...shown]).map((line) => line.trimEnd()),
    '',
    `${rows.some(({ has }) => has === null) ? 'At most ' : ''}${grouped(sum)} gold in all. Nothing is done yet.`,
  ];
  printResult(ports.terminal, options.isJson, rows, lines);
  return 0;
}

/** Stops all players who may lose something from giving goods away. An existing longer hold stays. */
async function hold(
  desk: PlanContext,
  { plan }: Plan,
  { forMs, text: reason = HELD_TEXT }: Extract<PlanAction, { kind: 'hold' }>,
): Promise<number> {
  const losses = (await desk.plans.allLosses(plan)).filter(({ verdict }) => verdict !== 'cleared');
  const refused: number[] = [];
  const ask = async <Name extends CallName>(call: Name, args: ArgsOf<Name>): Promise<StaffAnswer<AnswerOf<Name>>> => {
    const answer = await callWorld(desk.world, { call, args, why: `undo ${plan}` }, desk.ports.clock);
    if (answer.kind !== 'done' && answer.kind !== 'rejected') throw new NotDone(call, answer);
    return answer;
  };
  const untilMs = desk.ports.clock.wallMs() + forMs;
  for (const { player } of losses) {
    const known = await ask('moderation.list', { player });
    const held = known.kind === 'done' ? known.value : [];
    if (held.some((each) => each.kind === 'hold' && (each.untilMs === null || each.untilMs > untilMs))) continue;
    const answer = await ask('moderation.hold', { player, forMs, reason, note: `undo ${plan}`, report: null });
    if (answer.kind !== 'done') refused.push(player);
  }
  const held = losses.length - refused.length;
  const lines = [
    `${count(held, 'player')} can't give anything away for ${formatDuration(forMs)}. \`bluemarble player release\` ends that for one of them.`,
    ...(refused.length === 0 ? [] : [`These have no account, or you may not hold them: ${refused.join(', ')}.`]),
  ];
  printResult(desk.ports.terminal, desk.options.isJson, { plan, held, refused }, lines);
  return refused.length === 0 ? 0 : EXIT_NOT_DONE;
}

async function perform(
  desk: PlanContext,
  plan: Plan,
  { why = plan.why, text = TEXT }: Extract<PlanAction, { kind: 'do' }>,
): Promise<number> {
  if (!plan.isApproved) {
    if (why === '') return complain(desk, 'Say with --why for what reason: the audit log keeps it.');
    if (plan.unjudged > 0) return complain(desk, await judgeFirst(desk, plan));
    const refusal = await claimApproval(desk.plans, plan);
    if (refusal !== undefined) return complain(desk, refusal, EXIT_NOT_DONE);
    const args = { plan: plan.plan, revision: plan.revision, why, text };
    // The same text gives the same ID, so a rerun finds its call, which may be confirmed by now.
    const id = `undo-${plan.plan}-approve-${plan.revision}-${crc32c(new TextEncoder().encode(`${why}\n${text}`))}`;
    const answer = await desk.plans.try('undo.approve', args, { id, why });
    if (answer.kind === 'waiting') {
      const then = `Nothing is taken before somebody else runs \`bluemarble access confirm ${answer.staffCall}\`. Then run \`bluemarble world undo ${plan.plan} --do\` again.`;
      printResult(desk.ports.terminal, desk.options.isJson, { plan: plan.plan, waitsFor: answer.staffCall }, [then]);
      return 0;
    }
    if (answer.mayBeLost) return complain(desk, LOST_APPROVAL, EXIT_NOT_DONE);
    if (answer.kind !== 'done') throw new NotDone('undo.approve', answer);
  }
  const taken = await carryOut(desk.plans, plan.plan, why);
  printResult(desk.ports.terminal, desk.options.isJson, { plan: plan.plan, ...taken }, linesOf(plan.plan, taken));
  return taken.failed.length > 0 ? EXIT_NOT_DONE : 0;
}

/** The example names a player of this plan, so that staff can run it as it stands. */
async function judgeFirst({ plans }: PlanContext, { plan, unjudged }: Plan): Promise<string> {
  const helper = (await plans.allLosses(plan)).find(({ verdict }) => verdict === 'perhaps');
  const verdicts = [
    ...(helper ? [`${helper.player}=innocent`] : []),
    ...(helper && unjudged === 1 ? [] : ['others=innocent']),
  ];
  return [
    `${count(unjudged, 'possible helper')} must be judged first, so nothing was taken. \`bluemarble world undo ${plan}\` shows them.`,
    `Write guilty or innocent after each player's number: bluemarble world undo ${plan} --judge ${verdicts.join(',')}`,
  ].join('\n');
}

function linesOf(plan: number, { gold, items, stacks, players, waiting, failed }: Taken): readonly string[] {
  const again = `run \`bluemarble world undo ${plan} --do\` again`;
  return [
    players + waiting.length + failed.length === 0
      ? `Plan ${plan} is done. Nothing more was taken.`
      : `Took ${grouped(gold)} gold and ${count(items, 'item')}${andStacks(stacks)} from ${count(players, 'player')}.`,
    ...(waiting.length === 0
      ? []
      : [
          `Something of ${count(waiting.length, 'player')} is set aside, for example in an offer: ${again} when it's free.`,
        ]),
    ...(failed.length === 0 ? [] : [`${count(failed.length, 'player')} could not be reached: ${again}.`]),
  ];
}

async function giveBack(
  desk: PlanContext,
  { plan }: Plan,
  { name, why }: Extract<PlanAction, { kind: 'give-back' }>,
): Promise<number> {
  if (why === undefined) return complain(desk, 'Say with --why for what reason: the audit log keeps it.');
  const bag = bagNumberIn(name);
  const found = bag !== undefined ? { player: bag } : await playerMeant(desk.world, name, desk.ports);
  if (typeof found === 'number') return found;
  const { player } = found;
  const answer = await desk.plans.try('undo.giveBack', { plan, player }, { why });
  if (answer.kind === 'done') {
    const { gold, items, stacks } = answer.value;
    printResult(desk.ports.terminal, desk.options.isJson, { plan, player, gold, items, ...stacksField(stacks) }, [
      `${bag === undefined ? 'Player' : 'Bag'} ${player} has ${grouped(gold)} gold and ${count(items.length, 'item')}${andStacks(stacks)} back.`,
    ]);
    return 0;
  }
  const reason = answer.kind === 'rejected' ? SENTENCES[answer.reason] : undefined;
  if (reason === undefined) throw new NotDone('undo.giveBack', answer);
  return complain(desk, `Player ${player} ${reason}`, EXIT_NOT_DONE);
}

const SENTENCES: Readonly<Record<string, string>> = {
  'not-in-plan': 'is not in this plan, so there is nothing to give back.',
  'nothing-taken': 'has lost nothing by this plan, or has it back already.',
  'too-much-gold': 'has too much gold to get it back now. Try again when they have spent some.',
  'bag-full': 'has no room in their bag for these. Try again when they have room.',
  'unknown-kind':
    'lost a kind that the catalogue has changed or dropped since, so nothing was given back. Publish that kind again first.',
  'too-many-items': 'has too many items to get these back now. Try again when they have room.',
};
