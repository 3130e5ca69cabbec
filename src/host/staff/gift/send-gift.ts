// `bluemarble player gift`: sends gold, items and a letter to many players at once.
//
// A few calls send the receivers to the world. The last call opens the gift, once a second person has confirmed it. A
// repeated command continues the same gift (`addressing.ts`).
import type { Stacks } from '../../../wire/economy/goods.ts';
import { AUTHOR_REMOVED, DECLINED } from '../../../wire/staff/staff-calls.ts';
import type { SentGift } from '../../../system/gifts.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../../core/commands.ts';
import { callOrReport, callWorld, type OperatorsCall, sentenceOf, worldIn } from '../calls.ts';
import { count, grouped, plainText, printResult } from '../../core/lines.ts';
import type { World } from '../../core/world-folder.ts';
import { type Addressed, addressGift } from './addressing.ts';
import { kindFault, kindFaultIn } from './gift-kinds.ts';
import { type Receivers, receiversOf } from './receivers.ts';
import { PREVIEWED_MAX, receiverLines, SHOWN_MAX, withNames } from './shown-receivers.ts';

/** The world repeats these answers for as long as the gift has its number. */
const ENDED: readonly string[] = [DECLINED, AUTHOR_REMOVED, 'key-reused', 'not-complete', 'unknown-kind'];

export interface GiftRequest {
  readonly to: string;
  /** The heading of the players' column in a file. */
  readonly column?: string | undefined;
  /** Lists the receivers, and sends nothing. */
  readonly isPreview?: boolean;
  readonly gold: number;
  /** The kinds of the items to give. */
  readonly items: readonly string[];
  /** Only a world with a catalogue has stacks and currencies. */
  readonly stacks?: Stacks;
  readonly text: string;
  readonly days: number;
  readonly why: string;
}

type Content = Pick<GiftRequest, 'gold' | 'items' | 'stacks' | 'text' | 'days'>;

export async function sendGift(
  { to, column, isPreview = false, why, ...content }: GiftRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const world = worldIn(folder, terminal);
  const fault = world && kindFault(content, world);
  if (fault !== undefined) {
    terminal.note(`${fault}\n`);
    return EXIT_USAGE;
  }
  const receivers = world && (await receiversOf({ to, column }, world, ports));
  if (world === undefined || receivers === undefined) return EXIT_NOT_DONE;
  if (typeof receivers === 'string' || receivers.players.length === 0) {
    terminal.note(
      `${typeof receivers === 'string' ? receivers : `Nothing was sent, because there are no such players (${receivers.words}).`}\n`,
    );
    return EXIT_USAGE;
  }
  const named = await withNames(receivers.players.slice(0, isPreview ? PREVIEWED_MAX : SHOWN_MAX), world, ports);
  if (named === undefined) return EXIT_NOT_DONE;
  const lines = receiverLines({ ...receivers, players: receivers.players.length }, named);
  if (isPreview) {
    printResult(terminal, isJson, { players: receivers.players.length, receivers: named }, [
      ...lines,
      'Nothing was sent.',
    ]);
    return 0;
  }
  if (!isJson) terminal.note(`${lines.join('\n')}\n`);
  const addressed = await addressGift(receivers, { content, why }, world, ports);
  return addressed === undefined
    ? EXIT_NOT_DONE
    : openGift(addressed, { content, why, receivers, isJson }, world, ports);
}

interface Opening {
  readonly content: Content;
  readonly why: string;
  readonly receivers: Receivers;
  readonly isJson: boolean;
}

async function openGift(
  { gift, players, isOpen, waiting }: Addressed,
  { content, why, receivers, isJson }: Opening,
  world: World,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const words = `Gift ${gift}: ${contentOf(content)} for ${count(players, 'player')} (${receivers.words}).`;
  if (isOpen) {
    terminal.note(
      `${words}\nIt was sent before, so nothing was done now. To give the same once more, change its text.\n`,
    );
    return EXIT_NOT_DONE;
  }
  const { days, text, gold, items, stacks } = content;
  const order = {
    call: 'gifts.open',
    args: { gift, players, text, gold, items, stacks, days },
    why,
    id: `gift-${gift}`,
  } as const;
  if (!waiting && (await withdrawIfUnfit(order, { gift, content }, world, { terminal, clock }))) return EXIT_USAGE;
  const outcome = waiting ? ({ kind: 'waiting', staffCall: waiting } as const) : await callWorld(world, order, clock);
  // The gift isn't open, so a call that may be lost is lost.
  const isLost = outcome.kind === 'uncertain' && outcome.mayBeLost === true;
  if (isLost || (outcome.kind === 'rejected' && ENDED.includes(outcome.reason))) {
    const cause = isLost
      ? `The economy has lost the opening of gift ${gift}, so players don't see it.`
      : `The request for gift ${gift} was declined or dropped, so nobody got it.`;
    terminal.note(
      `${cause} To ask again, run \`bluemarble player gift --withdraw ${gift} --why …\`, and then repeat this command.\n`,
    );
    return EXIT_NOT_DONE;
  }
  if (outcome.kind !== 'waiting' && outcome.kind !== 'done') {
    const cause =
      outcome.kind === 'uncertain' ? 'The world did not answer in time.' : sentenceOf(order.call, order.id, outcome);
    terminal.note(
      `${cause}\nPlayers don't see the gift unless somebody has confirmed it. Run the same command again, or take it back with \`bluemarble player gift --withdraw ${gift} --why …\`.\n`,
    );
    return EXIT_NOT_DONE;
  }
  const cost = gold === 0 ? [] : [`If everybody takes it, ${grouped(gold * players)} new gold comes into the world.`];
  const next =
    outcome.kind === 'done'
      ? 'Players can take it now.'
      : `Players don't see it before another person runs \`bluemarble access confirm ${outcome.staffCall}\`.`;
  printResult(terminal, isJson, { gift, players, staffCall: outcome.staffCall, isOpen: outcome.kind === 'done' }, [
    words,
    ...(waiting ? ['An earlier run began this gift. It keeps the players of that run.'] : []),
    ...cost,
    next,
  ]);
  return 0;
}

/** Previews the call that opens a gift. If the world can't give its kinds, it prints why and withdraws the gift. */
async function withdrawIfUnfit(
  order: OperatorsCall<'gifts.open'>,
  { gift, content }: { readonly gift: number; readonly content: Content },
  world: World,
  ports: CommandPorts,
): Promise<boolean> {
  const fault = kindFaultIn(await callWorld(world, { ...order, isPreview: true }, ports.clock), content);
  if (fault === undefined) return false;
  ports.terminal.note(`${fault}\n`);
  await callOrReport(world, { call: 'gifts.withdraw', args: { gift }, why: order.why }, ports);
  return true;
}

export async function withdrawGift(
  gift: number,
  why: string,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const isDone =
    world &&
    (await callOrReport(world, { call: 'gifts.withdraw', args: { gift }, why }, ports, (reason) =>
      reason === 'no-such-gift' ? `There is no gift ${gift}. \`bluemarble player gift\` lists them.` : undefined,
    ));
  if (isDone === undefined) return EXIT_NOT_DONE;
  printResult(ports.terminal, isJson, { gift, isWithdrawn: true }, [
    `Gift ${gift} is withdrawn. Players who took it keep what they have.`,
  ]);
  return 0;
}

export async function listGifts({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const answer = world && (await callOrReport(world, { call: 'gifts.sent', args: null }, ports));
  if (answer === undefined) return EXIT_NOT_DONE;
  const gifts = answer.value;
  printResult(
    ports.terminal,
    isJson,
    gifts,
    gifts.length === 0
      ? ['There are no gifts. Send one with `bluemarble player gift --to all --gold 100 --why …`.']
      : gifts.map(lineOf),
  );
  return 0;
}

/** `7  100 gold, lantern  taken by 310 of 1,000 players  until 2027-01-22` */
function lineOf({ gift, isOpen, players, left, endsAtMs, ...content }: SentGift): string {
  const end = new Date(endsAtMs).toISOString().slice(0, 10);
  const standing = isOpen
    ? [contentOf(content), `taken by ${grouped(players - left)} of ${count(players, 'player')}`]
    : [`for ${count(players, 'player')}`, 'waits for a second person'];
  return [gift, ...standing, `until ${end}`].join('  ');
}

function contentOf({ gold, items, stacks = [], text }: Omit<Content, 'days'>): string {
  const counted = stacks.map((stack) => `${grouped(stack.count)} ${plainText(stack.kind)}`);
  const goods = [...(gold === 0 ? [] : [`${grouped(gold)} gold`]), ...counted, ...items.map(plainText)].join(', ');
  return [goods, text === '' ? '' : 'a letter'].filter((each) => each !== '').join(' and ');
}
