// Sends a gift's receivers to the world, or finds the gift from an earlier run of the same command.
//
// `send-gift.ts` calls it. A gift's name follows from its content and from the way that its receivers were chosen. So
// the name stays the same if players register or come online between two runs. Once a second person has been asked, the
// receivers don't change.
import { digest } from '../../../adapters/node/keys/secrets.ts';
import { toBase64Url } from '../../../base/base64url.ts';
import { PARTS_MAX, PlayerSet } from '../../../wire/player-sets.ts';
import type { CommandPorts } from '../../core/commands.ts';
import { callOrReport } from '../calls.ts';
import type { AnswerOf, CallName } from '../operator-calls.ts';
import type { World } from '../../core/world-folder.ts';
import type { Receivers } from './receivers.ts';

const OPEN: CallName = 'gifts.open';
const TOO_MANY = 'There are too many gifts at a time. `bluemarble player gift` lists them, and `--withdraw` ends one.';

export interface Addressed extends AnswerOf<'gifts.address'> {
  /** An earlier run has asked a second person with this staff call, so the gift keeps the receivers of that run. */
  readonly waiting?: number;
}

/** If a call isn't done, it prints why and returns `undefined`. */
export async function addressGift(
  { players, rule }: Receivers,
  { content, why }: { readonly content: object; readonly why: string },
  world: World,
  ports: CommandPorts,
): Promise<Addressed | undefined> {
  const parts = partsOf(players);
  const former = await formerGift({ players, rule }, { content, why }, world, ports);
  if (former !== null) return former;
  const list = digest(JSON.stringify([content, rule ?? { file: parts }]));
  const add = async (some: typeof parts): Promise<Addressed | undefined> => {
    const order = { call: 'gifts.address', args: { list, parts: some }, why } as const;
    const answer = await callOrReport(world, order, ports, (reason) =>
      reason === 'too-many-gifts' ? TOO_MANY : undefined,
    );
    return answer?.value;
  };
  // A call without receivers finds an earlier run's gift, and adds nobody to it.
  let addressed = await add([]);
  if (addressed?.isOpen === false && addressed.players > 0) {
    const waiting = await waitingCallOf(addressed.gift, world, ports);
    if (waiting === undefined) return undefined;
    if (waiting !== null) return { ...addressed, waiting };
  }
  for (let first = 0; first < parts.length && addressed?.isOpen === false; first += PARTS_MAX) {
    addressed = await add(parts.slice(first, first + PARTS_MAX));
  }
  return addressed;
}

function partsOf(players: readonly number[]): readonly { readonly part: number; readonly players: string }[] {
  return new PlayerSet(players).parts.map((each) => ({ part: each.part, players: toBase64Url(each.players) }));
}

/**
 * Finds a gift that this command sent, or submitted for confirmation, in a release before 0.2.0. Returns `null` if
 * there is none. That release named a gift after its players, and `all` meant players 1 to n.
 */
async function formerGift(
  { players, rule }: { readonly players: readonly number[]; readonly rule: string | undefined },
  { content, why }: { readonly content: object; readonly why: string },
  world: World,
  ports: CommandPorts,
): Promise<Addressed | null | undefined> {
  const sent = await callOrReport(world, { call: 'gifts.sent', args: null }, ports);
  if (sent === undefined) return undefined;
  for (const count of new Set(sent.value.map((each) => each.players))) {
    if (count === 0 || (rule !== 'all' && count !== players.length)) continue;
    const then = rule === 'all' ? Array.from({ length: count }, (_, place) => place + 1) : players;
    const args = { list: digest(JSON.stringify([content, partsOf(then)])), parts: [] };
    // A preview finds the gift with this name without creating one.
    const preview = await callOrReport(world, { call: 'gifts.address', args, why, isPreview: true }, ports);
    if (preview === undefined) return undefined;
    const { outcome } = preview.value;
    const found = outcome.kind === 'done' ? outcome.value : undefined;
    if (found === undefined || found.players === 0) continue;
    if (found.isOpen) return found;
    const waiting = await waitingCallOf(found.gift, world, ports);
    if (waiting === undefined) return undefined;
    if (waiting !== null) return { ...found, waiting };
  }
  return null;
}

/** Returns the staff call that would open the gift, or `null` if none waits. */
async function waitingCallOf(gift: number, world: World, ports: CommandPorts): Promise<number | null | undefined> {
  // Long arguments are shown in another order, and cut off.
  const field = new RegExp(`[{,]"gift":${gift}[,}]`);
  for (let after = 0; ;) {
    const page = await callOrReport(world, { call: 'staff.waiting', args: { after } }, ports);
    if (page === undefined) return undefined;
    const calls = page.value;
    const found = calls.find(({ call, shownArgs }) => call === OPEN && field.test(shownArgs));
    if (found !== undefined) return found.staffCall;
    const last = calls.at(-1);
    if (last === undefined) return null;
    after = last.staffCall;
  }
}
