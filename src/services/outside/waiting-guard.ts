// Makes sure that a call which waits for a second person does what they were shown.
//
// `outside-calls.ts` asks before it records or confirms a call. The logs can't judge this: gifts and plans live in
// another log than staff calls.
// 1. The receivers of a gift don't change while a call that sends it is open.
// 2. Nobody approves a plan of `world undo` that would take the same gains as another one.
// 3. Nobody confirms an erasure that would postpone an earlier one.
// A call first waits, is then under way, and is then done. We look in that order, so we miss none that moves on meanwhile.
import { type Outcome, rejected } from '../../base/errors.ts';
import type { SentGift } from '../../system/gifts.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import type { StaffOutcome } from '../../wire/staff/staff-calls.ts';
import type { Plan } from '../../system/undo.ts';
import { deductedFrom, isHandWritten, rivalsOf } from './plan-causes.ts';
import { refused } from './refusals.ts';
import type { StaffCalls } from './staff-calls.ts';

export const APPROVE = 'undo.approve';
const OPEN_GIFT = 'gifts.open';
const ERASE = 'erasures.erase';
const DAY_MS = 86_400_000;
const UNANSWERED: StaffAnswer = { kind: 'unavailable', retryAfterMs: 250 };

/** Asks a query of a stock feature. It's refused if the world has no such feature. */
export type StockQuery = (name: string, args: object | null, player?: number) => Promise<Outcome<unknown>>;

/** A call that isn't done yet. It has a `staffCall` while it waits, and none once it's under way. */
interface OpenCall<Args> {
  readonly staffCall?: number;
  readonly args: Args | undefined;
}

type Approval = Pick<Plan, 'plan' | 'revision'>;

export class WaitingGuard {
  readonly #staff: StaffCalls;
  readonly #query: StockQuery;

  constructor(staff: StaffCalls, query: StockQuery) {
    this.#staff = staff;
    this.#query = query;
  }

  /** Refuses a call that would change the receivers of a waiting gift. `args` fit the call's schema. */
  async refusalOfCall(call: string, args: unknown): Promise<StaffAnswer | undefined> {
    if (call !== 'gifts.address' || !this.#staff.isThere) return undefined;
    const sending = await this.#openCalls<{ readonly gift: number }>(OPEN_GIFT);
    if (sending === undefined) return UNANSWERED;
    if (sending.length === 0) return undefined;
    const changed = await this.#query('gifts.changedBy', args as object);
    if (changed.kind !== 'done') return unlessRefused(changed);
    const { gift } = changed.value as { readonly gift: number };
    if (!sending.some((each) => each.args?.gift === gift)) return undefined;
    return refused(
      'not-allowed',
      `gift ${gift} waits for a second person, so it keeps its receivers. Withdraw it with \`bluemarble player gift --withdraw ${gift} --why …\`, and send another`,
    );
  }

  /** Returns the gift that this waiting call would open, unless another call would open it too. */
  async giftOf(staffCall: number): Promise<number | undefined> {
    const sending = (await this.#openCalls<{ readonly gift: number }>(OPEN_GIFT)) ?? [];
    const gift = sending.find((each) => each.staffCall === staffCall)?.args?.gift;
    if (gift === undefined || sending.filter(({ args }) => args?.gift === gift).length > 1) return undefined;
    const sent = await this.#query('gifts.sent', null);
    const all = sent.kind === 'done' ? (sent.value as readonly SentGift[]) : [];
    return all.find((each) => each.gift === gift && !each.isOpen)?.gift;
  }

  /** Refuses the approval of a plan that overlaps another one, and a later erasure. The call then still waits. */
  async refusalOfConfirming(staffCall: number, nowMs: number): Promise<StaffAnswer | undefined> {
    if (!this.#staff.isThere) return undefined;
    const found = await this.#staff.find(staffCall);
    if (found.kind !== 'done') return unlessRefused(found);
    if (found.value.call === ERASE && found.value.state === 'waiting') return this.#postponing(found.value, nowMs);
    if (found.value.call !== APPROVE || found.value.state !== 'waiting') return undefined;
    const approvals = await this.#openCalls<Approval>(APPROVE);
    if (approvals === undefined) return UNANSWERED;
    const plans = await this.#query('undo.plans', { after: 0 });
    return plans.kind === 'done'
      ? overlapOf(staffCall, approvals, plans.value as readonly Plan[])
      : unlessRefused(plans);
  }

  /** The log's rule replaces the time of an earlier erasure, which may have a legal deadline. */
  async #postponing(waiting: StaffOutcome, nowMs: number): Promise<StaffAnswer | undefined> {
    const held = await this.#staff.heldArgs(waiting);
    if (held.kind !== 'done') return unlessRefused(held);
    const { player, days = 0 } = (held.value ?? {}) as { readonly player?: number; readonly days?: number };
    const earlier = await this.#query('erasures.mine', null, player);
    if (earlier.kind !== 'done') return unlessRefused(earlier);
    const { dueAtMs = 0 } = (earlier.value ?? {}) as { readonly dueAtMs?: number };
    if (dueAtMs <= nowMs || dueAtMs > nowMs + days * DAY_MS) return undefined;
    return refused(
      'not-allowed',
      `this would postpone the erasure of player ${player}. End the call with \`bluemarble access decline ${waiting.staffCall} --why …\``,
    );
  }

  /** Returns `undefined` if the log doesn't answer. */
  async #openCalls<Args>(call: string): Promise<readonly OpenCall<Args>[] | undefined> {
    const open: OpenCall<unknown>[] = [];
    for (let after = 0; ;) {
      const page = await this.#query('staff.waiting', { after });
      if (page.kind !== 'done') return undefined;
      const waiting = page.value as readonly Pick<StaffOutcome, 'staffCall' | 'call'>[];
      for (const each of waiting.filter((row) => row.call === call)) {
        const held = await this.#staff.heldArgs(each);
        if (held.kind === 'done') open.push({ staffCall: each.staffCall, args: held.value });
        else if (held.kind !== 'rejected') return undefined;
      }
      const last = waiting.at(-1);
      if (last === undefined) break;
      after = last.staffCall;
    }
    const underWay = await this.#staff.argsUnderWay(call);
    if (underWay.kind !== 'done') return undefined;
    return [...open, ...underWay.value.map((args) => ({ args }))] as readonly OpenCall<Args>[];
  }
}

/** A refused query leaves nothing to guard, and the call's own log answers. */
function unlessRefused({ kind }: Outcome<unknown>): StaffAnswer | undefined {
  return kind === 'rejected' ? undefined : UNANSWERED;
}

function overlapOf(
  staffCall: number,
  approvals: readonly OpenCall<Approval>[],
  plans: readonly Plan[],
): StaffAnswer | undefined {
  // The log refuses the approval of another revision by itself.
  const draftOf = ({ args }: OpenCall<Approval>): Plan | undefined =>
    plans.find(({ plan, revision, isApproved }) => !isApproved && plan === args?.plan && revision === args.revision);
  const own = approvals.find((each) => each.staffCall === staffCall);
  const draft = own && draftOf(own);
  if (draft === undefined || isHandWritten(draft)) return undefined;
  const rivals = rivalsOf(draft, plans);
  const approved = rivals.filter(({ isApproved }) => isApproved).map(({ plan }) => plan);
  if (approved.length > deductedFrom(draft)) {
    return rejected(
      'plans-overlap',
      `plan ${draft.plan} is out of date, because another plan for the same exploit was approved (approved: ${approved.join(', ')}). Run \`bluemarble access decline ${staffCall} --why …\`, and follow the exploit again`,
    );
  }
  // Two people could confirm two drafts at the same moment, so neither goes ahead while the other can.
  const other = approvals.find((each) => rivals.some((rival) => rival === draftOf(each)));
  if (other === undefined) return undefined;
  if (other.staffCall === undefined) return UNANSWERED;
  return rejected(
    'plans-overlap',
    `staff call ${other.staffCall} asks for another plan for the same exploit. End one of the two with \`bluemarble access decline\``,
  );
}
