// Describes the console's questions about staff calls: which there are, making one, and who made which.
//
// `host/console/call-desk.ts`, `approvals-desk.ts` and `staff-log-desk.ts` answer them.
import type { Stacks } from '../economy/goods.ts';
import type { Form } from '../schema.ts';
import type { StaffAnswer } from '../staff/outside-call.ts';
import type { LeastRole } from '../staff/staff-calls.ts';
import type { StoryPage } from './story-page.ts';

/** A call that the person may make. */
export interface OfferedCall {
  /** `feature.call`. */
  readonly name: string;
  readonly mode: 'command' | 'query';
  /** Without `by`, which the gateway writes. */
  readonly args: Form;
  /** The least role. */
  readonly role: LeastRole;
  readonly needsSecond: boolean;
  readonly needsReason: boolean;
  /** A studio's own feature has it. */
  readonly isOwn: boolean;
  /** It needs a `region`. */
  readonly isRegional: boolean;
  /** What the table of roles says about a stock call. */
  readonly does?: string;
}

export interface AskedCall {
  /** `feature.call`. */
  readonly call: string;
  readonly args?: unknown;
  /** The reason, for the staff log. */
  readonly why?: string;
  /** A command needs it. A repeat with the same ID does nothing twice. */
  readonly id?: string;
  /** Nothing is done, and the outcome's value is a `Preview`. */
  readonly isPreview?: boolean;
  readonly region?: string;
  /** Asks a player's query as this player. */
  readonly as?: number;
  /** Confirms this waiting call of another person. `call` and `args` mean nothing then. */
  readonly confirms?: number;
}

/** A call that waits for a second person. */
export interface AwaitedCall {
  readonly staffCall: number;
  readonly by: string;
  readonly call: string;
  /** As JSON, and cut off if it's long. It's empty if this person's role may not read it. */
  readonly shownArgs: string;
  readonly args?: unknown;
  /** Whether this person's role may approve it. */
  readonly isInRole: boolean;
  readonly why: string;
  readonly atMs: number;
  /** What the call would move in all, or `null` if that can't be read. */
  readonly totals: {
    readonly gold: number;
    readonly items: number;
    readonly stacks?: Stacks;
    readonly players: number;
  } | null;
  /** Sentences about a gift's receivers. */
  readonly notes: readonly string[];
}

/** What somebody of the staff did or saw. */
export interface StaffLogLine {
  /** 0 for a look at a player, whose `call` is `who`, and for a change of the servers. */
  readonly staffCall: number;
  readonly atMs: number;
  readonly call: string;
  /** As JSON, and cut off if it's long. */
  readonly args: string;
  readonly by: string;
  readonly why: string;
  /** Empty if nobody had to confirm it. */
  readonly confirmedBy: string;
  /** `waiting`, `asked`, `done` or `refused`. */
  readonly state: string;
  /** Why it was refused. */
  readonly reason: string;
  /** Its command in the audit log. It's empty if the call was sent to no log. */
  readonly command: string;
  /** 0 if it names none. */
  readonly player: number;
}

export interface CallQuestions {
  /** `rights` has the other names in the table of roles that the person may use, such as `$history` and `--as`. */
  readonly calls: {
    readonly asks: unknown;
    readonly answer: {
      readonly kind: 'calls';
      readonly calls: readonly OfferedCall[];
      readonly rights: readonly string[];
    };
  };
  readonly call: {
    readonly asks: AskedCall;
    readonly answer: { readonly kind: 'call'; readonly outcome: StaffAnswer };
  };
  /** A page has the oldest calls with a number above `after`. */
  readonly waiting: {
    readonly asks: { readonly after?: number };
    readonly answer: { readonly kind: 'waiting'; readonly calls: readonly AwaitedCall[] };
  };
  /** A page has about `max` lines before `beforeMs`, and 100 unless it's given. `by` also finds a second person. */
  readonly 'staff-log': {
    readonly asks: {
      readonly by?: string;
      readonly player?: number;
      readonly beforeMs?: number;
      readonly max?: number;
    };
    readonly answer: { readonly kind: 'staff-log' } & StoryPage<StaffLogLine>;
  };
}
